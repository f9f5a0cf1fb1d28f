/**
 * Parses the data of a file or a program into a valid experiment, in four steps: apply the options of the command
 * line, normalize what people write, inline the tables that the experiment names, and validate. Everything
 * afterwards works with the typed result. Reads no files itself, so browsers can run it too.
 */
import { ConfigError, type ConfigIssue } from '../core/errors.ts';
import type { ExperimentConfig } from '../experiment/experiment.ts';
import { KIND_LIST } from '../kinds/kind-lookup.ts';
import { branches, knownKeys, schemasAt } from './schema.ts';
import { LongNumber } from './exact-numbers.ts';
import { inlineTables, type Tables } from './tables/inline.ts';
import { applyOverrides, parsePath, setAt, type Override, type Overrides } from './overrides.ts';
import {
  isMapping,
  isUnder,
  pathText,
  valueText,
  type Path,
  type Problem,
} from '../experiment/schema/problem.ts';
import { addDependentDefaults } from './dependent-defaults.ts';
import { validate } from './validate.ts';
import type { YamlSource } from './yaml-source.ts';
import { inlineWithSweep } from './tables/swept-files.ts';

// Pages are compiled against declarations, and get the types of all kinds through this line.
export type * from '../kinds/registry.ts';

export interface ParseOptions {
  /** What messages call the experiment, such as the path of its file. */
  readonly label: string;
  /** The default of the field `name`. */
  readonly name: string;
  readonly overrides: Overrides;
  readonly tables: Tables;
}

/**
 * @param source What `parseYaml` returns. It is not modified.
 * @returns the experiment with all defaults applied.
 * @throws {ConfigError} with everything that is wrong, in the order of the lines; problems that an option caused
 *   come last, under the option's name.
 */
export function parseExperiment(
  source: YamlSource | readonly ConfigIssue[],
  { label, name, overrides, tables }: ParseOptions,
): ExperimentConfig {
  if (!('value' in source)) throw new ConfigError(label, source);
  const { value, applied, issues } = applyOverrides(source.value, overrides);
  // The only copy of the data before the validation; the next two steps change it in place.
  const { data, problems: unread } = inlineWithSweep(normalize(value, [], value), (each) => {
    const found = inlineTables(each, tables, (numbers, path) => normalize(numbers, path, each));
    addDependentDefaults(each);
    return found;
  });
  const { experiment, problems } = validate(data);
  if (experiment !== undefined && issues.length === 0 && unread.length === 0) {
    return { ...experiment, name: experiment.name ?? name };
  }
  // Other problems in the section of an unreadable table are only its consequences.
  const sections = unread.map(({ path }) => path.slice(0, -1));
  // So are unknown nodes, if the graph that names them is missing.
  const lacksGraph = unread.some(({ path }) => path.at(-1) === 'topology');
  const others = problems.filter(
    ({ path, code }) =>
      !sections.some((section) => isUnder(path, section)) &&
      !(lacksGraph && (path[0] === 'faults' || path[0] === 'sweep' || code === 'unknown-node')),
  );
  const located = [...unread, ...others].map((problem) => locate(problem, source, applied));
  throw new ConfigError(label, [...located.toSorted((a, b) => rank(a) - rank(b)), ...issues]);
}

/**
 * A deep copy in the form that the schema describes: a key without a value counts as absent, names have the
 * letter case of the schema, and long numbers are rounded or kept as text.
 */
function normalize(value: unknown, path: Path, root: unknown): unknown {
  if (Array.isArray(value)) {
    const name = path.length === 2 && path[0] === 'sweep' ? String(path[1]) : undefined;
    return value.map((entry, i) => {
      if (typeof entry === 'number') return entry;
      // A swept value is normalized as if its field had been set to it.
      const changed = name === undefined ? undefined : setAt(root, name, entry);
      return changed !== undefined && 'value' in changed
        ? normalize(entry, parsePath(name ?? '') ?? [], changed.value)
        : normalize(entry, [...path, i], root);
    });
  }
  if (value instanceof LongNumber) return isExactField(path, root) ? value.text : value.rounded;
  if (typeof value === 'string') return /[A-Z]/.test(value) ? fixCase(value, path, root) : value;
  if (!isMapping(value)) return value;
  const entries = Object.entries(value);
  // An unknown key stays even without a value, so that the validation reports it.
  const known = entries.some(([, entry]) => entry === null) ? knownKeys(path, root) : [];
  return Object.fromEntries(
    entries
      .filter(([key, entry]) => entry !== null || !known.includes(key))
      .map(([key, entry]) => [key, normalize(entry, [...path, key], root)]),
  );
}

/** Whether the experiment computes with this field as a fraction. */
function isExactField(path: Path, root: unknown): boolean {
  const field = path.join('.').replaceAll(/\.\d+(?=\.|$)/g, '');
  return KIND_LIST.some(([, kind]) => kind.exactFields?.(root).includes(field));
}

/** Corrects the letter case of a name from a fixed list; other texts stay as they are. */
function fixCase(value: string, path: Path, root: unknown): string {
  const nodes = schemasAt(path, root).flatMap(branches);
  const names = nodes.flatMap(
    (node) => node.enum ?? (node.const === undefined ? [] : [node.const]),
  );
  const isFreeText = nodes.some(
    (node) => node.type === 'string' && node.enum === undefined && node.const === undefined,
  );
  if (isFreeText || names.includes(value)) return value;
  const lower = value.toLowerCase();
  return names.find((name): name is string => String(name).toLowerCase() === lower) ?? value;
}

/** Adds where the value of a problem came from: the option that set it last, or a line of the file. */
function locate(problem: Problem, yaml: YamlSource, applied: readonly Override[]): ConfigIssue {
  const { path, value, message } = problem;
  const override = applied.findLast((entry) => isUnder(path, entry.path));
  const line = override === undefined ? yaml.lineOf(path) : undefined;
  return {
    path: pathText(path),
    message,
    ...(override !== undefined && { source: override.source }),
    ...(line !== undefined && { line }),
    ...(value !== undefined && value !== null && { value: valueText(value) }),
  };
}

/** Sorts issues: first the file as a whole, then its lines, then options. */
function rank(issue: ConfigIssue): number {
  return issue.source === undefined ? (issue.line ?? 0) : Number.MAX_SAFE_INTEGER;
}
