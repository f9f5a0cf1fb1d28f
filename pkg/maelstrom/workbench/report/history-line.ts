/**
 * Formats operations in Jepsen's history notation, so that the search commands in Maelstrom's guide work. Transaction
 * steps and error names are printed as keywords, as in `[:r 9 nil]` and `:net-timeout`.
 */
import { jsonText, type BigJson } from '../../json.ts';
import { jsonListOf, jsonObjectOf, opToJson, textOrJson } from '../checkers/values.ts';
import type { Op } from '../history.ts';
import { printEdnLine } from './edn.ts';

/** Formats a line of `history.txt`: `process  type  f  value  error`. */
export function historyTextLine(op: Op): string {
  const { process, type, f, error } = op;
  const errorPart = error === undefined ? '' : `\t${errorText(error)}`;
  return `${process}\t:${type}\t:${f}\t${valueText(op)}${errorPart}`;
}

/** Formats a line of `history.edn`. */
export function historyEdnLine(op: Op): string {
  const { value: _value, error, ...rest } = opToJson(op);
  const fields = printEdnLine(rest).slice(1, -1);
  const errorPart = error === undefined ? '' : `, :error ${errorText(error)}`;
  return `{${fields}, :value ${valueText(op)}${errorPart}}`;
}

function valueText({ f, value }: Op): string {
  switch (f) {
    case 'txn':
      return `[${jsonListOf(value).map(stepText).join(' ')}]`;
    // Jepsen represents log operations as single-step transactions.
    case 'send':
      return `[${stepText([f, ...jsonListOf(value)])}]`;
    case 'poll':
      return value === null ? '[[:poll]]' : `[[:poll ${logsText(value)}]]`;
    default:
      return printEdnLine(value);
  }
}

function stepText(step: BigJson): string {
  const [name = null, ...rest] = jsonListOf(step);
  return `[${[`:${textOrJson(name)}`, ...rest.map(printEdnLine)].join(' ')}]`;
}

/** Formats polled logs. Log names are always printed as strings, even if they're numeric. */
function logsText(logs: BigJson): string {
  const entries = Object.entries(jsonObjectOf(logs));
  return `{${entries.map(([key, log]) => `${jsonText(key)} ${printEdnLine(log)}`).join(', ')}}`;
}

/** Formats a protocol error as its name and text. The error code is available in `history.jsonl`. */
function errorText(error: BigJson): string {
  const [name, ...more] = jsonListOf(error);
  if (name === 'timeout') return ':net-timeout';
  if (typeof name !== 'string') return printEdnLine(error);
  return `[${[`:${name}`, ...more.slice(-1).map(printEdnLine)].join(' ')}]`;
}
