/**
 * Turns raw data into a valid, typed experiment in four steps: apply command-line overrides, normalize the input,
 * inline data files, and validate. This module doesn't read any files itself, so it also runs in the browser.
 */
import { ConfigError, type ConfigIssue } from '../core/errors.ts';
import type { ExperimentConfig } from '../experiment/experiment.ts';
import { KIND_LIST } from '../kinds/kind-lookup.ts';
import { sweptNames } from './combinations.ts';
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
  valueAt,
} from '../experiment/schema/problem.ts';
import { validate } from './validate.ts';
import { withDefaults } from './written-settings.ts';
import type { YamlSource } from './yaml-source.ts';
import { inlineWithSweep } from './tables/swept-files.ts';
import { yamlWarnings } from './yaml-warnings.ts';
import { DEFAULT_INPUTS_NOTE } from '../experiment/schema/sections/nodes.ts';
import { withImpliedCount } from './dependent-defaults.ts';
import { propertiesOf } from '../core/json.ts';
import { addNote } from '../experiment/schema/sections/common.ts';

// Re-export the types for every experiment kind, because the web pages compile against our declaration files.
export type * from '../kinds/registry.ts';

export interface ParseOptions {
  /** How to refer to the experiment in messages, such as its file path. */
  readonly label: string;
  /** The default for the `name` setting. */
  readonly name: string;
  readonly overrides: Overrides;
  readonly tables: Tables;
}

/**
 * Returns the experiment with all defaults applied.
 * @param source The result of `parseYaml`, which isn't modified.
 * @throws {ConfigError} listing every problem in line order. Problems caused by an override come last, labeled with
 *   the option's name.
 */
export function parseExperiment(
  source: YamlSource | readonly ConfigIssue[],
  { label, name, overrides, tables }: ParseOptions,
): ExperimentConfig {
  if (!('value' in source)) throw new ConfigError(label, source);
  const { value, applied, issues } = applyOverrides(source.value, overrides);
  const complete = (written: unknown): ReturnType<typeof inlineWithSweep> => {
    // `normalize` returns a copy, so `inlineTables` can safely modify it in place.
    const inlined = inlineWithSweep(normalize(written, [], written), (each) =>
      inlineTables(each, tables, (numbers, path) => normalize(numbers, path, each)),
    );
    const data = withDefaults(withImpliedCount(inlined.data, source.value));
    if (!setsInputs(inlined.data) && setsInputs(data)) addNote(data, DEFAULT_INPUTS_NOTE);
    return { ...inlined, data };
  };
  const { data, problems: unread } = complete(value);
  const doubts = yamlWarnings(
    normalize(value, [], value),
    [{ path: [], yaml: source }, ...applied],
    (rival) => validate(complete(rival).data).problems,
  );
  for (const { source: option, line, message } of doubts)
    addNote(data, `${option ?? `Line ${line}`}: ${message}`, 'warnings');
  const { experiment, problems } = validate(data);
  if (experiment !== undefined && issues.length === 0 && unread.length === 0) {
    return { ...experiment, name: experiment.name ?? name };
  }
  // If a data file can't be read, hide the other problems in the same section, because they're just side effects.
  const sections = unread.map(({ path }) => path.slice(0, -1));
  // If a graph file can't be read, also hide problems caused by missing nodes, because the graph defines the nodes.
  const lacksGraph = unread.some(({ path }) => path.at(-1) === 'topology');
  const others = problems.filter(
    ({ path, code }) =>
      !sections.some((section) => isUnder(path, section)) &&
      !(lacksGraph && (path[0] === 'faults' || path[0] === 'sweep' || code === 'unknown-node')),
  );
  const located = [...unread, ...others].map((problem) => locate(problem, source, applied));
  throw new ConfigError(label, [
    ...doubts,
    ...located.toSorted((a, b) => rank(a) - rank(b)),
    ...issues,
  ]);
}

function setsInputs(data: unknown): boolean {
  const swept = Object.keys(propertiesOf(valueAt(data, ['sweep']))).flatMap(sweptNames);
  return (
    valueAt(data, ['nodes', 'inputs']) !== undefined ||
    swept.some((name) => name === 'nodes' || name.startsWith('nodes.inputs'))
  );
}

/**
 * Returns a deep copy in the form that the schema expects. Keys without values are dropped, enum values are converted
 * to the schema's case, and long numbers are either rounded or kept as strings.
 */
function normalize(value: unknown, path: Path, root: unknown): unknown {
  if (Array.isArray(value)) {
    const name = path.length === 2 && path[0] === 'sweep' ? String(path[1]) : undefined;
    return value.map((entry, i) => {
      if (typeof entry === 'number') return entry;
      return name === undefined
        ? normalize(entry, [...path, i], root)
        : normalizeSwept(name, entry, root);
    });
  }
  if (value instanceof LongNumber) return isExactField(path, root) ? value.text : value.rounded;
  if (typeof value === 'string') return /[A-Z]/.test(value) ? fixCase(value, path, root) : value;
  if (!isMapping(value)) return value;
  const entries = Object.entries(value);
  // Keep unknown keys even if they have no value, so that validation reports them.
  const known = entries.some(([, entry]) => entry === null) ? knownKeys(path, root) : [];
  return Object.fromEntries(
    entries
      .filter(([key, entry]) => entry !== null || !known.includes(key))
      .map(([key, entry]) => [key, normalize(entry, [...path, key], root)]),
  );
}

/** Normalizes an entry of a sweep as if each of its values had been assigned to its setting. */
function normalizeSwept(key: string, entry: unknown, root: unknown): unknown {
  const names = sweptNames(key);
  if (names.length > 1 && Array.isArray(entry))
    return entry.map((value, i) => normalizeSwept(names[i] ?? '', value, root));
  const changed = setAt(root, key, entry);
  return 'value' in changed
    ? normalize(entry, parsePath(key) ?? [], changed.value)
    : normalize(entry, ['sweep', key, 0], root);
}

/** Whether the experiment treats this setting as an exact fraction. */
function isExactField(path: Path, root: unknown): boolean {
  const field = path.join('.').replaceAll(/\.\d+(?=\.|$)/g, '');
  return KIND_LIST.some(([, kind]) => kind.exactFields?.(root).includes(field));
}

/** Corrects the case of an enum value. Other strings are returned unchanged. */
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

/** Adds a location to a problem: either the last option that set the value, or a line in the file. */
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

/** The sort key for issues. File-level issues come first, then issues by line, then issues caused by options. */
function rank(issue: ConfigIssue): number {
  return issue.source === undefined ? (issue.line ?? 0) : Number.MAX_SAFE_INTEGER;
}
