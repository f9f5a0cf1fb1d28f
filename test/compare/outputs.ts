/** Turns everything that a command prints and writes into data that can be compared. */
import { parse as parseYaml } from 'yaml';
import { isRecord } from '../../pkg/core/json.ts';

/** The pseudo file name for a command's terminal output. */
export const TERMINAL = 'terminal';

/** Fields that the comparison ignores, because they vary between runs or between builds. */
const VOLATILE_FIELDS = new Set(['versions', 'build', 'seconds']);

/**
 * The report fields that hold keywords. All other strings in a report are display text, which `--ignore-wording` skips.
 */
const REPORT_KEYWORDS = new Set(['kind', 'role', 'verdict', 'shape', 'id', 'fate', 'line']);

/** Matches the results in terminal output: a verdict, or a check's status symbol and name. */
const TERMINAL_RESULT = /^(?:PASS|FAIL|UNKNOWN)\b|^ +[✓✗?–] {2}\S+/;

const WORDING = '(wording)';

/**
 * Parses one output file, or the terminal output.
 * @param text The content of the file. For `report.html`, pass its embedded data as JSON.
 * @param ignoreWording Whether to drop human-readable text, so that reworded messages compare as equal.
 */
export function parseOutput(name: string, text: string, ignoreWording: boolean): unknown {
  const lines = text.split('\n').filter((line) => line !== '');
  const data = (value: unknown, isWording = isSentence): unknown =>
    normalize(value, '', ignoreWording ? isWording : () => false);
  if (name === 'report.html') return data(JSON.parse(text), (key) => !REPORT_KEYWORDS.has(key));
  if (name.endsWith('.json')) return data(JSON.parse(text));
  // Sort the lines of runs.jsonl, because a sweep writes its runs in whatever order they finish.
  if (name.endsWith('.jsonl'))
    return (name === 'runs.jsonl' ? lines.toSorted() : lines).map((line) => data(JSON.parse(line)));
  if (!ignoreWording) return text.split('\n');
  if (name.endsWith('.yaml')) return parseYaml(text);
  if (name === TERMINAL) return lines.flatMap((line) => TERMINAL_RESULT.exec(line) ?? []);
  if (name === 'counterexample.txt') return lines.filter((line) => !line.startsWith('#'));
  if (name.endsWith('.csv'))
    return lines.map((line) => data(line.match(/"(?:[^"]|"")*"|[^,]+|(?<=^|,)(?=,|$)/g)));
  // Ignore the contents of these files, because they only display data that we already compare in other files.
  return /\.(?:svg|html)$|^(?:what-went-wrong\.txt|results\.edn)$/.test(name) ? WORDING : lines;
}

/**
 * Treats a string that contains whitespace as prose, which may be reworded. The `name` and `check` fields are
 * exceptions, because they hold identifiers that must not change.
 */
function isSentence(key: string, text: string): boolean {
  return /\s/.test(text) && key !== 'name' && key !== 'check';
}

function normalize(
  value: unknown,
  key: string,
  isWording: (key: string, text: string) => boolean,
): unknown {
  if (typeof value === 'string') return isWording(key, value) ? WORDING : value;
  if (Array.isArray(value)) return value.map((item) => normalize(item, key, isWording));
  if (!isRecord(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([field]) => !VOLATILE_FIELDS.has(field))
      .map(([field, item]) => [field, normalize(item, field, isWording)]),
  );
}

/** Describes each place where two values differ. Only the first differing item of an array is described. */
export function differences(before: unknown, after: unknown, path: string): readonly string[] {
  if (Array.isArray(before) && Array.isArray(after)) {
    for (let i = 0; i < Math.max(before.length, after.length); i++) {
      const found = differences(before[i], after[i], `${path}[${i}]`);
      if (found.length > 0) return found;
    }
    return [];
  }
  if (isRecord(before) && isRecord(after)) {
    const keys = new Set([...Object.keys(before), ...Object.keys(after)]);
    return [...keys].flatMap((key) => differences(before[key], after[key], `${path}.${key}`));
  }
  return Object.is(before, after) ? [] : [`${path}: ${preview(before)} -> ${preview(after)}`];
}

function preview(value: unknown): string {
  return value === undefined ? '(missing)' : JSON.stringify(value).slice(0, 200);
}
