/** Keeps this machine's absolute paths out of a report, which users send to other people. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, resolve, sep } from 'node:path';
import { isRecord } from '../../core/json.ts';
import { mapValues } from '../../core/maps.ts';
import type { Page } from '../../report/page.ts';
import { packageFile } from '../../runtime/files.ts';

/**
 * Makes each path relative to the working directory or the home folder, so that a command still works. Any other path
 * keeps only its end.
 * @param folder The report's folder.
 */
export function withoutLocalPaths(page: Page, folder: string): Page;
export function withoutLocalPaths(page: unknown, folder: string): unknown {
  const roots = [
    [process.cwd(), ''],
    [homedir(), '~/'],
    [resolve(folder), `.../${basename(resolve(folder))}/`],
    [dirname(packageFile('#package.json')), '.../murmuration/'],
  ]
    .filter(([root = '']) => dirname(root) !== root)
    .map(([root = '', short = '']) => [root.replaceAll(sep, '/'), short] as const);
  // The known folders come first, because their names may have spaces.
  const starts = roots
    .map(([root]) => RegExp.escape(root))
    .toSorted()
    .toReversed();
  const pattern = new RegExp(
    `(?<![\\w.~/<])(?:(?:${starts.join('|')})(?=/)|/[\\w.-]+)(?:/[^\\s/'"\`:,;()<>[\\]{}]+)*`,
    'g',
  );
  const shorten = (path: string): string => {
    // A headline can cut a path short.
    if (path.endsWith('…') && roots.some(([root]) => root.startsWith(path.slice(0, -1))))
      return '…';
    // A protocol's data can look like a path, as the key /users/ada does.
    const head = /^[^/]*\/[^/]+\/[^/]+/.exec(path)?.[0];
    if (head === undefined || !existsSync(head)) return path;
    const [root, short] = roots.find(([each]) => `${path}/`.startsWith(`${each}/`)) ?? [];
    return root === undefined
      ? `.../${basename(path)}`
      : `${short}${path.slice(root.length + 1)}` || '.';
  };
  const clean = (value: unknown): unknown => {
    if (typeof value === 'string')
      return value.includes('/') ? value.replace(pattern, shorten) : value;
    if (Array.isArray(value)) return value.map(clean);
    return isRecord(value) && !ArrayBuffer.isView(value) ? mapValues(value, clean) : value;
  };
  return clean(page);
}
