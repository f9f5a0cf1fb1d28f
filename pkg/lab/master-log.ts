/** Writes `logs/master.log` in the folder of a run. */
import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { streamLog, type Log } from '../runtime/log.ts';
import type { RunFolder } from './run-folder.ts';

interface MasterLog {
  readonly write: Log;
  /** Resolves when the file is closed. */
  readonly end: () => Promise<void>;
}

export function openMasterLog({ logs }: RunFolder): MasterLog {
  const stream = createWriteStream(join(logs, 'master.log'));
  // Failing to write the log does not end the run.
  stream.on('error', () => undefined);
  const closed = new Promise<void>((resolve) => void stream.once('close', resolve));
  return {
    write: streamLog('master', stream),
    end: () => {
      stream.end();
      return closed;
    },
  };
}
