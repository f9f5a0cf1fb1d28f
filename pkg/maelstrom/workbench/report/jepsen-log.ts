/**
 * Writes `jepsen.log` in Maelstrom's format, so that existing scripts can find the lines they expect. It lists every
 * operation, then the results, and ends with the verdict. Node stderr goes to `node-logs` instead. Source:
 * `jepsen.store/start-logging!` for the line format and `jepsen.core/log-results` for the ending.
 */
import { jsonText } from '../../json.ts';
import type { Op } from '../history.ts';
import type { CheckResult, Validity } from '../verdict.ts';
import { historyTextLine } from './history-line.ts';
import { printResults } from './edn.ts';

export interface JepsenLogOptions {
  /** When the run started. History times are relative to this. */
  readonly startedAt: Date;
  readonly concurrency: number;
  /** Whether to write each line as a JSON object. */
  readonly json: boolean;
}

/** The last line of Maelstrom's output for each verdict, which scripts search for. */
export const JEPSEN_VERDICTS: ReadonlyMap<Validity, string> = new Map<Validity, string>([
  [true, 'Everything looks good!'],
  [false, 'Analysis invalid!'],
  ['unknown', 'Errors occurred during analysis, but no anomalies found.'],
]);

const NS_PER_MS = 1e6;

export function jepsenLogLine(op: Op, options: JepsenLogOptions): string {
  const { process, time } = op;
  const thread =
    process === 'nemesis' ? 'jepsen nemesis' : `jepsen worker ${process % options.concurrency}`;
  return formatEntry(thread, 'jepsen.util', historyTextLine(op), time, options);
}

/** Formats the results and the verdict that end the log. */
export function jepsenLogEnd(
  results: CheckResult,
  time: number,
  options: JepsenLogOptions,
): string {
  const message = `${printResults(results)}\n\n${JEPSEN_VERDICTS.get(results['valid?']) ?? ''}`;
  return formatEntry('jepsen test runner', 'jepsen.core', message, time, options);
}

function formatEntry(
  thread: string,
  logger: string,
  message: string,
  time: number,
  options: JepsenLogOptions,
): string {
  const at = new Date(options.startedAt.getTime() + time / NS_PER_MS).toISOString();
  if (options.json) {
    const fields = { level: 'INFO', thread_name: thread, logger_name: logger, message };
    return jsonText({ '@timestamp': at, ...fields });
  }
  const stamp = at.replace('T', ' ').replace('.', ',').replace('Z', '{GMT}');
  return `${stamp}\tINFO\t[${thread}] ${logger}: ${message}`;
}
