/**
 * Turns plain data into a typed experiment, or lists all of its problems. We check the schema first, and then the rules
 * that span several settings. An experiment that breaks a rule is normally rejected. However, the user can choose to
 * violate the fault model's assumptions (`agreement.outsideModel: label`), in which case the result is labeled.
 */
import * as z from 'zod';
import {
  axesOf,
  combinationCount,
  combinationsOf,
  COMBINATIONS_MAX,
  type Combination,
} from './combinations.ts';
import { withoutEmptyFaults, writtenPath } from './empty-faults.ts';
import { setAt } from './overrides.ts';
import { problemsOf } from './schema-problems.ts';
import {
  typeText,
  pathText,
  type Path,
  type Problem,
  valueText,
  valueAt,
} from '../experiment/schema/problem.ts';
import { PER_NODE_LISTS } from '../experiment/schema/nodes.ts';
import {
  checkRule,
  type ConfigRule,
  type FieldName,
  type FixOption,
} from '../experiment/schema/rules/rule.ts';
import { sweptPathProblems } from './sweep-rules.ts';
import { KIND_LIST, KIND_NAMES, KINDS, kindOf } from '../kinds/kind-lookup.ts';
import { experimentSchema } from './schema.ts';
import type { Experiment, KindName } from '../experiment/experiment.ts';
import { isRecord, type UnknownRecord } from '../core/json.ts';
import { TIME_MS_MAX } from '../experiment/schema/sections/values.ts';
import { codeNamedIn } from './named-code.ts';
import { withPeriod } from '../core/wording.ts';

/** `experiment` is present if and only if there are no problems. */
export interface Validated {
  readonly experiment?: Experiment;
  readonly problems: readonly Problem[];
}

/**
 * Validates individual settings, and then the rules between them. If some settings are invalid, the rules that don't
 * depend on them are still checked, so that the user sees as many problems as possible in one attempt.
 */
export function validate(data: unknown): Validated {
  if (!isRecord(data)) return { problems: [{ path: [], message: notMapping(data) }] };
  // `--set sweep=null` runs a file without its sweep.
  if (data['sweep'] === null) return validate(without(data, '', ['.sweep']));
  const kind = z.object({ experiment: z.enum(KIND_NAMES) }).safeParse(data);
  if (!kind.success) {
    const { problems } = validate({ ...data, experiment: guessKind(data) });
    return { problems: [...problemsOf(kind.error.issues, data), ...problems] };
  }
  const parsed = experimentSchema.safeParse(data);
  if (parsed.success) {
    // Skip rules that involve swept settings here, because `sweepProblems` checks them for each combination.
    const replaced = axesOf(parsed.data).map(({ name }) => name);
    const problems = checkConfig(parsed.data, replaced);
    if (problems.length > 0) return { problems };
    const swept = sweepProblems(parsed.data);
    // A sweep keeps its empty faults, because its combinations can give them nodes.
    const experiment =
      parsed.data.sweep === undefined ? withoutEmptyFaults(parsed.data) : parsed.data;
    return swept.length === 0 ? { experiment, problems } : { problems: swept };
  }
  const problems = problemsOf(parsed.error.issues, data);
  const broken = problems.map(({ path }) => path.slice(0, path[0] === 'nodes' ? 1 : 2).join('.'));
  const repaired = experimentSchema.safeParse(withPlaceholders(data, broken));
  if (!repaired.success) return { problems };
  // The default time limit only grows to fit a valid experiment, so don't complain about it yet.
  const hasLimit = valueAt(data, ['master', 'runMs']) !== undefined;
  const master = { ...repaired.data.master, ...(!hasLimit && { runMs: TIME_MS_MAX }) };
  return { problems: [...problems, ...checkConfig({ ...repaired.data, master }, broken)] };
}

/** Guesses the experiment kind from the sections that are present, for when `experiment` is missing or invalid. */
function guessKind(data: UnknownRecord): string {
  const meant = KIND_LIST.find(([, { sections }]) => sections.some((name) => name in data));
  return meant?.[0] ?? 'agreement';
}

/** The maximum number of invalid sweep combinations to report. */
const BROKEN_SHOWN_MAX = 3;

/** Validates each combination in a sweep as a separate experiment. */
function sweepProblems(experiment: Experiment): readonly Problem[] {
  if (experiment.sweep === undefined) return [];
  const path = ['sweep'];
  const ofPaths = sweptPathProblems(experiment);
  if (ofPaths.length > 0) return ofPaths;
  const empty = axesOf(experiment).find(({ values }) => values.length === 0);
  if (empty !== undefined) {
    return [{ path: [...path, empty.name], message: '"to" must be at least "from".' }];
  }
  if (combinationCount(experiment) > COMBINATIONS_MAX) {
    const message = `The sweep has ${combinationCount(experiment)} combinations, but the limit is ${COMBINATIONS_MAX}.`;
    return [{ path, message }];
  }
  const combinations = combinationsOf(experiment);
  const broken = combinations
    .map((combination) => ({ combination, problems: combinationProblems(combination) }))
    .filter(({ problems }) => problems !== '');
  const someRun = broken.length < combinations.length;
  if (someRun && experiment.sweep.skipInvalid) return [];
  // Report each problem once, along with the first combination that it affects.
  const shown = [...new Set(broken.map(({ problems }) => problems))]
    .slice(0, BROKEN_SHOWN_MAX)
    .flatMap((text) => broken.find(({ problems }) => problems === text) ?? [])
    .map(({ combination, problems }) => `With ${combinationText(combination)}: ${problems}`);
  const more = broken.length - shown.length;
  return shown.map((message, index) => {
    if (index < shown.length - 1) return { path, message };
    const others = more > 0 ? ` Similar problems affect ${more} more of the combinations.` : '';
    const hint = someRun ? ' To skip invalid combinations, set sweep.skipInvalid=true.' : '';
    return { path, message: `${message}${others}${hint}` };
  });
}

/** Describes a combination's problems on one line. Returns '' if the combination is valid. */
export function combinationProblems({ data, problem, values }: Combination): string {
  if (problem !== undefined) return problem;
  const { problems } = validate(data);
  const isCounted = values.some(({ name }) => name === 'nodes.count');
  return problems
    .map(({ path, message }) => {
      const where = pathText(path);
      const isPerNode = PER_NODE_LISTS.some((list) => pathText(list) === where);
      const text = withPeriod(isCounted && isPerNode ? randomValuesHint(where) : message);
      return `${where}${/^(?:must|is missing)\b/.test(text) ? '' : ':'} ${text}`;
    })
    .join(' ');
}

/** Suggests random values, because a list with one entry per node works for only one node count. */
function randomValuesHint(list: string): string {
  const range = list === 'nodes.inputs' ? '{min: 0, max: 1}' : '...';
  return `To sweep nodes.count, use ${list}: {uniform: ${range}}`;
}

/** Formats a combination, for example `nodes.count = 4, agreement.rule = mean`. */
export function combinationText({ values }: Pick<Combination, 'values'>): string {
  return values.map(({ name, value }) => `${name} = ${valueText(value)}`).join(', ');
}

/** Returns a copy without the invalid settings, adding placeholders so that the schema accepts it. */
function withPlaceholders(data: UnknownRecord, broken: readonly FieldName[]): UnknownRecord {
  const copy: UnknownRecord = Object.fromEntries(
    Object.entries(data)
      .filter(([key]) => !broken.includes(key))
      .map(([key, section]) => [key, isRecord(section) ? without(section, key, broken) : section]),
  );
  const kind = KIND_LIST.find(([name]) => name === copy['experiment'])?.[1] ?? KINDS.agreement;
  // Rules never see the placeholders, because any rule that reads an invalid setting is skipped.
  const completed = Object.entries(kind.placeholders).map(([name, placeholder]) => {
    const section = copy[name];
    // `nodes` can be a list, so it can't be merged with its placeholder.
    if (name === 'nodes') return [name, section ?? placeholder];
    return [name, { ...placeholder, ...(isRecord(section) ? section : {}) }];
  });
  return { ...copy, ...Object.fromEntries(completed) };
}

function without(
  section: UnknownRecord,
  name: string,
  broken: readonly FieldName[],
): UnknownRecord {
  return Object.fromEntries(
    Object.entries(section).filter(([key]) => !broken.includes(`${name}.${key}`)),
  );
}

function notMapping(data: unknown): string {
  return data === null || data === undefined
    ? 'The experiment is empty. It needs at least "experiment", "nodes", and a section that says what to run.'
    : `Expected a mapping of settings (experiment: agreement, nodes: ...), but got ${typeText(data)}.`;
}

/**
 * Returns the experiment's rule violations, except for any that it explicitly allows.
 * @param broken Settings that are already known to be invalid. Rules that read any of them are skipped.
 */
export function checkConfig(
  experiment: Experiment,
  broken: readonly FieldName[],
): readonly Problem[] {
  const effective = withoutEmptyFaults(experiment);
  return ruleProblems(effective, broken, (option, path) =>
    solves(option, path, effective, broken),
  ).map((problem) => ({ ...problem, path: writtenPath(problem.path, experiment) }));
}

/** Whether a fix removes the problem at a path without causing a new one, or replacing any of the user's code. */
function solves(
  { settings }: FixOption,
  path: Path,
  experiment: Experiment,
  broken: readonly FieldName[],
): boolean {
  // A list of nodes has no count to change, and lists of inputs have to grow with the count anyway.
  const isResized = 'nodes.count' in settings;
  if (isResized && Array.isArray(experiment.nodes)) return true;
  const expected = isResized ? PER_NODE_LISTS.map(pathText) : [];
  const data = Object.entries(settings).reduce<unknown>(
    (result, [name, value]) => valueAt(setAt(result, name, value), ['value']),
    experiment,
  );
  const fixed = experimentSchema.safeParse(data).data;
  if (fixed === undefined || codeNamedIn(fixed).length < codeNamedIn(experiment).length)
    return false;
  const [before = [], after = []] = [experiment, fixed].map((each) =>
    ruleProblems(each, broken).map((problem) => pathText(problem.path)),
  );
  return after.every(
    (name) => name !== pathText(path) && (before.includes(name) || expected.includes(name)),
  );
}

function ruleProblems<K extends KindName>(
  experiment: Experiment<K>,
  broken: readonly FieldName[],
  works?: Parameters<typeof checkRule>[2],
): readonly Problem[] {
  const label = valueAt(experiment, [experiment.experiment, 'outsideModel']) === 'label';
  const hint = `To run without guarantees, set ${experiment.experiment}.outsideModel=label.`;
  const rules: readonly ConfigRule<Experiment<K>>[] = kindOf<K>(experiment).rules;
  return rules
    .filter(({ reads }) => !reads.some((name) => broken.some(overlaps(name))))
    .flatMap((rule) => {
      if (rule.ofModel === undefined) return checkRule(rule, experiment, works);
      if (label) return [];
      return checkRule(rule, experiment, works).map((problem) => ({
        ...problem,
        message: `${problem.message} ${hint}`,
      }));
    });
}

/** Returns a predicate that matches the setting itself, its enclosing sections, and anything nested in it. */
function overlaps(name: FieldName): (other: FieldName) => boolean {
  return (other) => `${other}.`.startsWith(`${name}.`) || `${name}.`.startsWith(`${other}.`);
}
