/** Applies command-line overrides to an experiment: `--set`, `--seed`, and `--engine`. */
import { stringify } from 'yaml';
import type { ConfigIssue } from '../core/errors.ts';
import { type Path, pathText, valueText, isUnder, valueAt } from '../experiment/schema/problem.ts';
import { parseYaml, type YamlSource } from './yaml-source.ts';
import { withPeriod } from '../core/wording.ts';
import { isArray, propertiesOf } from '../core/json.ts';

/** Command-line options that add or replace settings in the experiment file. */
export interface Overrides {
  /** Assignments of the form `path.to.setting=value`, where the value is YAML. Later assignments win. */
  readonly sets?: readonly string[];
  readonly seed?: number;
  /** Validated later, along with the values from the file. */
  readonly engine?: string;
  /** The prefix for option names in messages. Defaults to `--`. */
  readonly prefix?: string;
}

/** An overridden value, along with the option that set it (for error messages). */
export interface Override {
  readonly source: string;
  readonly path: Path;
  readonly value: unknown;
  readonly yaml?: YamlSource;
}

/** The updated data, the overrides that were applied, and any problems with the options themselves. */
interface Overridden {
  readonly value: unknown;
  readonly applied: readonly Override[];
  readonly issues: readonly ConfigIssue[];
}

/** Applies `sets`, then `seed`, then `engine`. Doesn't modify `value`. */
export function applyOverrides(value: unknown, overrides: Overrides): Overridden {
  const { sets = [], seed, engine, prefix = '--' } = overrides;
  // Skip the overrides if the experiment isn't a mapping, because validation will reject it anyway.
  const isScalar = typeof value !== 'object' && value !== undefined;
  if (isScalar || Array.isArray(value)) return { value, applied: [], issues: [] };
  const parsed = sets.map((text) => parseSet(text, prefix));
  if (seed !== undefined)
    parsed.push({ source: `${prefix}seed ${seed}`, path: ['seed'], value: seed });
  if (engine !== undefined) {
    parsed.push({ source: `${prefix}engine ${engine}`, path: ['engine'], value: engine });
  }
  let result: unknown = value;
  const applied: Override[] = [];
  const issues: ConfigIssue[] = [];
  for (const entry of parsed) {
    if ('message' in entry) {
      issues.push(entry);
      continue;
    }
    const outcome = withValue(result, entry.path, 0, entry.value);
    if (outcome.problem !== undefined) {
      issues.push({ source: entry.source, path: pathText(entry.path), message: outcome.problem });
    } else {
      result = withSweptFilesChanged(outcome.value, entry);
      applied.push(entry);
    }
  }
  return { value: result, applied, issues };
}

/** Formats an argument for `--set`. It avoids double quotes, because each Windows shell escapes them differently. */
export function assignmentText({
  name,
  value,
}: {
  readonly name: string;
  readonly value: unknown;
}): string {
  const yaml = stringify(value, {
    collectionStyle: 'flow',
    flowCollectionPadding: false,
    aliasDuplicateObjects: false,
    singleQuote: true,
    lineWidth: 0,
  }).trimEnd();
  return `${name}=${yaml.includes('\n') ? JSON.stringify(value) : yaml}`;
}

function parseSet(text: string, prefix: string): Override | ConfigIssue {
  const source = `${prefix}set ${text}`;
  const equals = text.indexOf('=');
  const wrong = (message: string): ConfigIssue => ({ source, path: '', message });
  if (equals < 0) return wrong('Expected SETTING=VALUE, for example agreement.f=2.');
  const path = withSweptField(parsePath(text.slice(0, equals)));
  if (path === undefined) return wrong('Expected a setting before "=", for example agreement.f=2.');
  // YAML would read an IPv6 address such as `::` as a mapping.
  if (/^[\da-f:]*::$/i.test(text.slice(equals + 1)))
    return { source, path, value: text.slice(equals + 1) };
  const yaml = parseYaml(text.slice(equals + 1));
  if (!('value' in yaml)) return wrong(yaml.map(({ message }) => withPeriod(message)).join(' '));
  return {
    source,
    path,
    value: yaml.value,
    yaml,
  };
}

/** Joins the path segments after `sweep`, because a swept setting such as `agreement.f` is a single key. */
function withSweptField(path: Path | undefined): Path | undefined {
  if (path === undefined || path[0] !== 'sweep' || path.length < 3) return path;
  return ['sweep', path.slice(1).join('.')];
}

/** Parses a path such as `nodes[2].port` or `nodes.2.port`. Returns undefined if any segment is empty. */
export function parsePath(text: string): Path | undefined {
  const steps = text
    .trim()
    .replace(/\[(\d+)\]/g, '.$1')
    .split('.');
  if (steps.includes('')) return undefined;
  return steps.map((step) => (/^\d+$/.test(step) ? Number(step) : step));
}

/** Returns a copy of `data` with a new value at a path such as `nodes[2].port`. */
export function setAt(data: unknown, path: string, value: unknown): SetResult {
  const steps = parsePath(path);
  if (steps === undefined)
    return { problem: `Expected a path such as agreement.f, but got ${path}.` };
  return withValue(data, steps, 0, value);
}

type SetResult =
  | { readonly value: unknown; readonly problem?: undefined }
  | { readonly problem: string };

/** Returns a copy of `data` with a new value at `path`, skipping the first `depth` segments of the path. */
function withValue(data: unknown, path: Path, depth: number, value: unknown): SetResult {
  const step = path[depth];
  if (step === undefined) return { value };
  const here = depth === 0 ? 'The experiment' : pathText(path.slice(0, depth));
  if (Array.isArray(data)) {
    if (typeof step !== 'number' || step >= data.length) {
      return { problem: `${here} is a list of length ${data.length}. Use an index such as [0].` };
    }
    const below = withValue(data[step], path, depth + 1, value);
    return below.problem === undefined ? { value: data.with(step, below.value) } : below;
  }
  // `{after: T}` is a stop mode too, so setting it replaces a mode that the file names.
  if (here === 'agreement.stop' && typeof data === 'string')
    return withValue({}, path, depth, value);
  if (typeof data !== 'object' && data !== undefined) {
    return { problem: `${here} is ${valueText(data)}, so it can't have nested settings.` };
  }
  const key = String(step);
  const entries = new Map(Object.entries(data ?? {}));
  const below = withValue(entries.get(key), path, depth + 1, value);
  if (below.problem !== undefined) return below;
  return { value: Object.fromEntries(entries.set(key, below.value)) };
}

/** A sweep's `repeat.yaml` holds what each combination read from its files, which would otherwise undo the override. */
function withSweptFilesChanged(data: unknown, { path, value }: Override): unknown {
  const combinations = valueAt(data, ['fromFiles', 'combinations']);
  if (!isArray(combinations)) return data;
  const changed = combinations.map((combination) => {
    const { values, fields } = propertiesOf(combination);
    const isSwept = Object.keys(propertiesOf(values)).some((name) =>
      isUnder(parsePath(name) ?? [], path),
    );
    const kept = Object.entries(propertiesOf(fields)).flatMap(([name, own]) => {
      const field = parsePath(name) ?? [];
      if (isUnder(field, path)) return [];
      const inner = isUnder(path, field)
        ? withValue(own, path, field.length, value)
        : { value: own };
      return [[name, 'value' in inner ? inner.value : own]];
    });
    return isSwept ? combination : { values, fields: Object.fromEntries(kept) };
  });
  return {
    ...propertiesOf(data),
    fromFiles: { ...propertiesOf(valueAt(data, ['fromFiles'])), combinations: changed },
  };
}
