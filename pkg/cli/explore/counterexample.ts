/** Reads and writes counterexample files, which have one event per line. Lines that start with `#` are comments. */
import { join } from 'node:path';
import { readTextFile } from '../../config/text-file.ts';
import type { RunFolder } from '../../lab/folder/run-folder.ts';
import type { ExploredViolation } from '../../sim/explore/search.ts';
import { UsageError } from '../shell/command.ts';

const comment = (note: string): readonly string[] => note.split('\n').map((line) => `#   ${line}`);

/** Writes `counterexample.txt` and returns its path. */
export function writeCounterexample(folder: RunFolder, { text, steps }: ExploredViolation): string {
  const lines = [
    ...comment(text),
    ...steps.flatMap(({ event, effects, changes }) => [
      event,
      ...[...changes, ...effects].flatMap(comment),
    ]),
  ];
  folder.writeFile('counterexample.txt', `${lines.join('\n')}\n`);
  return join(folder.path, 'counterexample.txt');
}

/** Throws a `ConfigError` if the file can't be read, or a `UsageError` if it has no events. */
export function readCounterexample(path: string): readonly string[] {
  const events = readTextFile(path)
    .split(/\r\n|\r|\n/)
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));
  if (events.length > 0) return events;
  throw new UsageError(
    `The --replay file ${path} has no steps. Use a counterexample.txt written by explore.`,
  );
}
