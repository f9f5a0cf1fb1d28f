/**
 * The log of one process: one JSON object per line on stderr. For the master's local nodes, stderr goes to
 * `logs/<node>.log` in the run folder.
 *
 * A logging library would delay the start of every node, which writes only a dozen lines. Nothing is redacted, so
 * secrets must not be logged.
 */
export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** Writes one line. `event` is a short constant text; what varies goes into `fields`. */
export type Log = (
  level: LogLevel,
  event: string,
  fields?: Readonly<Record<string, unknown>>,
) => void;

/**
 * A log that writes to a stream. `debug` lines are left out.
 * @param source The name of the process, or a function if the name is known only later, as with port 0.
 */
export function streamLog(
  source: string | (() => string),
  out: { write(line: string): unknown },
): Log {
  return (level, event, fields) => {
    if (level === 'debug') return;
    const time = new Date().toISOString();
    const from = typeof source === 'string' ? source : source();
    out.write(`${JSON.stringify({ time, level, source: from, event, ...fields })}\n`);
  };
}

/** Passes on only warnings and errors, to keep the output of a user's program clean. */
export function warningsOnly(log: Log): Log {
  return (level, event, fields) => {
    if (level === 'warn' || level === 'error') log(level, event, fields);
  };
}
