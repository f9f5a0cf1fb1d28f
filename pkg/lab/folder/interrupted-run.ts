/** We never delete an interrupted run, because its trace can hold a failure that nobody has checked for. */
import { copyFileSync, realpathSync, renameSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { exists, makeFolder, makeFreshFolder } from '../../trace/folder.ts';
import { isOwnFile } from './own-files.ts';

/** Moves a run's files to a new subfolder, and returns its path. */
export function setAside(folder: string, names: readonly string[]): string {
  const subfolder = makeFreshFolder(join(folder, 'interrupted'));
  for (const name of names) {
    const [from, to] = [join(folder, name), join(subfolder, name)];
    if (!exists(from) || !isInside(folder, from)) continue;
    makeFolder(dirname(to));
    // A bundle also stays where it is, because the experiment may be a copy of `config.yaml` that refers to it.
    if (isOwnFile(from, 'bundle')) copyFileSync(from, to);
    else renameSync(from, to);
  }
  return subfolder;
}

function isInside(folder: string, file: string): boolean {
  return relative(realpathSync(folder), realpathSync(dirname(file))).split(sep)[0] !== '..';
}
