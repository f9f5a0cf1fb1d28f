/** A progress line that's redrawn in place on a terminal, and printed periodically to files and pipes. */
import { createLogUpdate, type Options } from 'log-update';
import { canRedraw } from './terminal.ts';

export interface StatusLine {
  show(text: string): void;
  /** Leaves the last text on the screen. */
  end(): void;
  /** Removes the text from a terminal. */
  clear(): void;
}

/** The minimum time between updates. It's longer for files because each update adds a line. */
const REDRAW_MS = { terminal: 100, file: 5000 };

export function createStatusLine(
  out: NodeJS.WriteStream,
  quiet: boolean,
  options?: Options,
): StatusLine {
  if (quiet) return { show: () => undefined, end: () => undefined, clear: () => undefined };
  const isLive = canRedraw(out);
  const update = isLive ? createLogUpdate(out, options) : undefined;
  const intervalMs = isLive ? REDRAW_MS.terminal : REDRAW_MS.file;
  let last = performance.now();
  let pending: string | undefined;
  const write = (): void => {
    if (pending === undefined) return;
    if (update === undefined) out.write(`${pending}\n`);
    else update(pending);
    pending = undefined;
    last = performance.now();
  };
  return {
    show: (text) => {
      pending = text;
      if (performance.now() - last >= intervalMs) write();
    },
    clear: () => {
      pending = undefined;
      update?.clear();
    },
    end: () => {
      write();
      update?.done();
    },
  };
}
