/** Keeps the lab from writing into a folder where it would overwrite a user's experiment. */
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { exists } from '../trace/folder.ts';

/** The name of the experiment file that the lab writes. Users may give their own the same name. */
const CONFIG = 'config.yaml';

export interface Ownership {
  /** A file or folder whose presence shows that the lab wrote the `config.yaml` beside it. */
  readonly mark: string;
  /** The file of the experiment that is about to be written into the folder. */
  readonly source: string | undefined;
}

/** @throws {Error} when the folder has a `config.yaml` that the lab must not replace. */
export function assertOwnFolder(path: string, { mark, source }: Ownership): void {
  const config = join(path, CONFIG);
  if (!exists(config)) return;
  if (source !== undefined && exists(source) && realpathSync(source) === realpathSync(config)) {
    throw new Error(`its ${CONFIG} is the experiment itself, and would be replaced`);
  }
  if (!exists(join(path, mark))) {
    throw new Error(
      `it holds a ${CONFIG} which the lab has not written, and which would be replaced`,
    );
  }
}
