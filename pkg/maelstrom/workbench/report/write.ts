/** Writes a run's results to its run folder, using the same file names as Maelstrom's store. */
import { appendFileSync, closeSync, mkdirSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { jsonText, type BigJsonObject } from '../../json.ts';
import { jsonListOf, jsonObjectOf, opToJson, textOrJson } from '../checkers/values.ts';
import type { OperationHistory, Op } from '../history.ts';
import type { MessageJournal } from '../journal.ts';
import type { CheckResult } from '../verdict.ts';
import { blame, explanationLines } from './blame.ts';
import { printEdn, printEdnLine, printResults } from './edn.ts';
import { historyTextLine, historyEdnLine } from './history-line.ts';
import { jepsenLogEnd, jepsenLogLine, type JepsenLogOptions } from './jepsen-log.ts';
import { messagesSvg } from './messages-svg.ts';
import { faultPhasesOf } from './phases.ts';
import { plotsOf } from './plots.ts';
import { timelineHtml } from './timeline-html.ts';

export interface FinishedRun {
  readonly workload: string;
  /** The options of the run, for `test.json`. */
  readonly options: BigJsonObject;
  readonly history: OperationHistory;
  /** The full journal, or only its start and end if the run was long. */
  readonly journal: MessageJournal;
  readonly results: CheckResult;
  /** The format of `jepsen.log`. */
  readonly log: JepsenLogOptions;
}

/** The size limit for a history file. A truncated file ends with a note that says so. */
const HISTORY_BYTES_MAX = 64 * 1024 * 1024;
const WRITE_BYTES = 256 * 1024;

/** @param folder An existing folder. Any files in it with the same names are overwritten. */
export function writeTestReport(folder: string, run: FinishedRun): void {
  const { workload, history, journal, results } = run;
  const write = (name: string, text: string): void => {
    writeFileSync(join(folder, name), `${text}\n`);
  };
  write('results.edn', printResults(results));
  write('results.json', jsonText(results, 2));
  write('test.json', jsonText(run.options, 2));
  write('what-went-wrong.txt', whatWentWrong(run));
  writeLines(join(folder, 'history.edn'), history, historyEdnLine, ednNote);
  writeLines(join(folder, 'history.jsonl'), history, (op) => jsonText(opToJson(op)), jsonNote);
  writeLines(join(folder, 'history.txt'), history, historyTextLine);
  writeLines(join(folder, 'jepsen.log'), history, (op) => jepsenLogLine(op, run.log));
  const end = history.at(-1)?.time ?? 0;
  appendFileSync(join(folder, 'jepsen.log'), `${jepsenLogEnd(results, end, run.log)}\n`);
  write('messages.svg', messagesSvg(journal, faultPhasesOf(history)));
  write('timeline.html', timelineHtml(`${workload} by process`, history));
  for (const [name, svg] of plotsOf(history)) write(name, svg);
  writeFailedKeys(folder, run);
  writeAnomalies(folder, results);
}

function whatWentWrong({ workload, history, journal, results }: FinishedRun): string {
  const lines = explanationLines(blame(workload, history, journal, results));
  if (lines.length > 0) return lines.join('\n');
  return results['valid?'] === true
    ? 'The checkers found no problems.'
    : 'The checkers were inconclusive. See results.edn for details.';
}

const ednNote = (note: string): string => printEdnLine({ note });
const jsonNote = (note: string): string => jsonText({ note });

/** @param noteOf Formats the last line of a truncated file. */
function writeLines(
  path: string,
  history: OperationHistory,
  lineOf: (op: Op) => string,
  noteOf = (note: string): string => note,
): void {
  const file = openSync(path, 'w');
  try {
    let buffer = '';
    let bytes = 0;
    let left = history.length;
    for (const op of history) {
      left -= 1;
      buffer += `${lineOf(op)}\n`;
      if (buffer.length < WRITE_BYTES) continue;
      bytes += writeSync(file, buffer);
      buffer = '';
      if (bytes > HISTORY_BYTES_MAX) {
        buffer = `${noteOf(`${left} more operations were omitted`)}\n`;
        break;
      }
    }
    writeSync(file, buffer);
  } finally {
    closeSync(file);
  }
}

/** Writes a folder for each key that failed, if the workload checks keys independently. */
function writeFailedKeys(folder: string, { workload, history, results }: FinishedRun): void {
  if (workload !== 'lin-kv') return;
  const { results: byKey, failures } = jsonObjectOf(results['workload']);
  for (const failed of jsonListOf(failures)) {
    const key = textOrJson(failed);
    const ops = history.filter(({ value }) => textOrJson(jsonListOf(value)[0]) === key);
    const path = join(folder, 'independent', safeName(key));
    mkdirSync(path, { recursive: true });
    writeFileSync(join(path, 'results.edn'), `${printEdn(jsonObjectOf(byKey)[key] ?? null)}\n`);
    writeLines(join(path, 'history.txt'), ops, historyTextLine);
    writeFileSync(join(path, 'timeline.html'), timelineHtml(`key ${key} by process`, ops));
  }
}

/** Writes one file per anomaly type, such as `elle/G0.txt`, that describes each occurrence. */
function writeAnomalies(folder: string, results: CheckResult): void {
  const anomalies = Object.entries(jsonObjectOf(jsonObjectOf(results['workload'])['anomalies']));
  if (anomalies.length === 0) return;
  const path = join(folder, 'elle');
  mkdirSync(path, { recursive: true });
  for (const [name, cases] of anomalies) {
    const texts = jsonListOf(cases).map((found) => {
      const { explanation: text, ...details } = jsonObjectOf(found);
      return `${textOrJson(text)}\n\n${printEdn(details)}\n`;
    });
    writeFileSync(join(path, `${safeName(name)}.txt`), texts.join('\n'));
  }
}

/** Converts a key to a safe file name by replacing characters that are special in paths. */
function safeName(key: string): string {
  return key.replaceAll(/[^\w.-]/g, '_').replace(/^\.+$/, '_');
}
