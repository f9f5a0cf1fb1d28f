/** Reads Canvas exports, which put every student's files in one folder under names like `student_1234_5678_a.py`. */
import { copyFileSync, mkdtempSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

const CANVAS_NAME = /^(?<student>.*?)_(?:LATE_)?(?<id>[1-9]\d*)_[1-9]\d*_(?<name>.+)$/i;

/** Returns a key that's the same for all of a student's files, or undefined if the file isn't part of an export. */
export function canvasStudentOf(path: string): string | undefined {
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  const student = studentIn(basename(path));
  return student !== undefined && isFile && isExport(dirname(path))
    ? join(dirname(path), student)
    : undefined;
}

function studentIn(name: string): string | undefined {
  const { student, id } = CANVAS_NAME.exec(name)?.groups ?? {};
  return student === undefined ? undefined : `${student}_${id}`;
}

/** Detects an export by requiring two student prefixes, because `hw_1_1001_alice.mjs` also fits the pattern. */
function isExport(folder: string): boolean {
  const words = readdirSync(folder).flatMap(
    (name) => CANVAS_NAME.exec(name)?.groups?.['student'] ?? [],
  );
  return new Set(words).size > 1;
}

/** Returns all files that belong to the same student as this file. */
export function canvasFilesOf(path: string): readonly string[] {
  if (canvasStudentOf(path) === undefined) return [];
  return readdirSync(dirname(path))
    .filter((name) => studentIn(name) === studentIn(basename(path)))
    .toSorted()
    .map((name) => join(dirname(path), name));
}

/** Returns the file's original name, without the number that Canvas appends to resubmissions. */
function ownNameOf(path: string): string {
  return (CANVAS_NAME.exec(basename(path))?.groups?.['name'] ?? basename(path)).replace(
    /-\d+(?=\.\w+$)/,
    '',
  );
}

/** Copies files under their original names so that imports work. Skips `murmuration.py`, since we supply our own. */
export function copyCanvasFiles(
  paths: readonly string[],
  scratch: string,
): readonly { readonly path: string; readonly file: string }[] {
  const folder = mkdtempSync(join(scratch, 'canvas-'));
  const taken = new Set<string>();
  return paths
    .filter((source) => ownNameOf(source) !== 'murmuration.py')
    .map((source) => {
      const name = taken.has(ownNameOf(source)) ? basename(source) : ownNameOf(source);
      taken.add(name);
      copyFileSync(source, join(folder, name));
      return { path: join(folder, name), file: basename(source) };
    });
}
