/**
 * A process's log, written to stderr as one JSON object per line. For the master's local nodes, stderr is redirected to
 * `logs/<node>.log` in the run folder.
 *
 * We don't use a logging library, because it would slow down every node's startup for only a dozen lines of output.
 * Nothing is redacted, so never log secrets.
 */
export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** Writes one line. `event` should be a short, constant string. Put variable data in `fields`. */
export type Log = (
  level: LogLevel,
  event: string,
  fields?: Readonly<Record<string, unknown>>,
) => void;

/**
 * Creates a log that writes to a stream and skips `debug` lines.
 * @param source The process name. If the name isn't known yet (as with port 0), pass a function that returns it.
 */
export function streamLog(
  source: string | (() => string),
  out: { write(line: string): unknown },
): Log {
  return (level, event, fields) => {
    if (level === 'debug') return;
    const from = typeof source === 'string' ? source : source();
    out.write(`${JSON.stringify(logEntry(from, level, event, fields))}\n`);
  };
}

export function logEntry(source: string, ...[level, event, fields]: Parameters<Log>): object {
  return { time: new Date().toISOString(), level, source, event, ...fields };
}

/** Drops everything but warnings and errors, to keep the output of a user's program clean. */
export function warningsOnly(log: Log): Log {
  return (level, event, fields) => {
    if (level === 'warn' || level === 'error') log(level, event, fields);
  };
}
