/** Temporary folders that are removed when this process exits, even if a signal ends the process. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryRoot } from '../../runtime/temporary-root.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

const folders = new Set<string>();

/** Runs a task with a new folder, which is removed before the promise settles. */
export async function withTemporaryFolder<T>(task: (folder: string) => Promise<T>): Promise<T> {
  // Install the handlers first, because a signal may arrive as soon as the folder exists.
  if (folders.size === 0) for (const signal of SIGNALS) process.on(signal, onSignal);
  try {
    const folder = mkdtempSync(join(temporaryRoot(), 'murmuration-run-'));
    folders.add(folder);
    try {
      return await task(folder);
    } finally {
      remove(folder);
    }
  } finally {
    if (folders.size === 0) for (const signal of SIGNALS) process.off(signal, onSignal);
  }
}

/** Removes the folders and raises the signal again. Does nothing if the program handles the signal itself. */
function onSignal(signal: NodeJS.Signals): void {
  if (process.listenerCount(signal) > 1) return;
  for (const folder of folders) remove(folder);
  process.off(signal, onSignal);
  process.kill(process.pid, signal);
}

function remove(folder: string): void {
  folders.delete(folder);
  rmSync(folder, { recursive: true, force: true });
}
