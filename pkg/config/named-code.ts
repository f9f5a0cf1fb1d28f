/** Lists the user code that an experiment would run, without loading any of it. */
import type { Path } from '../experiment/schema/problem.ts';
import { isArray } from '../core/json.ts';

/** These settings refer to data files, not code. */
const DATA = /^(sweep\.)?(nodes\.inputs|network\.delayMs)/;

const SCRIPT = /\.[cm]?[jt]sx?$/i;

/** Returns each program (with its arguments) and each source file, as written in the experiment. */
export function codeNamedIn(data: unknown, path: Path = []): readonly string[] {
  const key = path.at(-1);
  if (key === 'program' && isArray(data)) return [data.join(' ')];
  if (typeof data === 'string') {
    const isCode = SCRIPT.test(data) || (key === 'file' && !DATA.test(path.join('.')));
    return isCode ? [data] : [];
  }
  if (typeof data !== 'object' || data === null) return [];
  const found = Object.entries(data).flatMap(([name, part]) => codeNamedIn(part, [...path, name]));
  return [...new Set(found)];
}
