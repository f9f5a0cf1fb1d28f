/** Keeps this machine's absolute paths out of a report, which users send to other people. */
import { homedir } from 'node:os';
import { basename, dirname, isAbsolute, resolve, sep } from 'node:path';
import { isRecord } from '../../core/json.ts';
import { mapValues } from '../../core/maps.ts';
import { shellWord } from '../../core/shell-word.ts';
import { OWN_FOLDER, type Page } from '../../report/page.ts';
import { packageFile } from '../../runtime/files.ts';

/**
 * Makes each path in the working directory or the home folder relative to it, and hides the start of a path in the
 * report's folder, in Murmuration's, or next to one of the experiment's files. Any other text may be a user's data.
 * @param files The absolute paths of the files that the experiment or the command names.
 */
export function withoutLocalPaths(page: Page, folder: string, files: readonly string[] = []): Page {
  const own = `.../${basename(resolve(folder))}/`;
  const roots = [
    [process.cwd(), ''],
    [homedir(), '~/'],
    [resolve(folder), own],
    [dirname(packageFile('#package.json')), '.../murmuration/'],
    ...files.filter((file) => isAbsolute(file)).map((file) => [dirname(file), '.../']),
  ]
    .filter(([root = '']) => dirname(root) !== root)
    .map(([root = '', short = '']) => [root.replaceAll(sep, '/'), short] as const);
  // A top-level folder, such as /app, says nothing about its owner, and a protocol's data may well start with it.
  const telling = roots.filter(([root]) => root.lastIndexOf('/') > 0);
  const { repeat, exportCommand, ...rest } = page;
  const [again, exported] = [repeat, exportCommand].map(
    (command) => command && pastable(command, shortener(roots), own),
  );
  return {
    ...mapTexts(rest, shortener(telling)),
    ...(again && { repeat: again }),
    ...(exported && { exportCommand: exported }),
  };
}

function shortener(
  roots: readonly (readonly [root: string, short: string])[],
): (text: string) => string {
  // A headline can cut a path short.
  const pattern = new RegExp(
    `(?<![\\w.~/<])(?:(?:${roots.map(([root]) => RegExp.escape(root)).join('|')})(?:/|(?![\\w.-]))|/[^\\s'"…]*…)`,
    'g',
  );
  return (text) =>
    text.replace(pattern, (start) => {
      if (start.endsWith('…'))
        return roots.some(([root]) => root.startsWith(start.slice(0, -1))) ? '…' : start;
      const [, short = start] = roots.find(([root]) => root === start.replace(/\/$/, '')) ?? [];
      return start.endsWith('/') ? short : short.slice(0, -1) || '.';
    });
}

/** Shortens a command's paths. Returns undefined if it wouldn't work without one that's hidden. */
function pastable(
  command: string,
  shorten: (text: string) => string,
  own: string,
): string | undefined {
  let isUsable = true;
  const text = command.replaceAll(/'[^']*'(?!\S)|"[^"]*"(?!\S)|\S+/g, (word) => {
    const path = word.replace(/^(['"])(.*)\1$/, '$2');
    const short = shorten(path);
    if (short === path) return word;
    // A shell doesn't expand a tilde inside quotes.
    if (short.startsWith('~/')) return `~/${shellWord(short.slice(2))}`;
    if (short.startsWith(own))
      return `${OWN_FOLDER}/${short === own ? '' : shellWord(short.slice(own.length))}`;
    isUsable &&= !/\.\.\.\/|~\//.test(short);
    return word.replace(path, () => short);
  });
  return isUsable ? text : undefined;
}

function mapTexts<T>(value: T, change: (text: string) => string): T;
function mapTexts(value: unknown, change: (text: string) => string): unknown {
  if (typeof value === 'string') return value.includes('/') ? change(value) : value;
  if (Array.isArray(value)) return value.map((item: unknown) => mapTexts(item, change));
  const isPlain = isRecord(value) && !ArrayBuffer.isView(value);
  return isPlain ? mapValues(value, (part) => mapTexts(part, change)) : value;
}
