/**
 * Turns plain data into a typed experiment, or lists all its problems. It checks the schema and the rules that
 * span several fields. Most broken rules reject the experiment; conditions of a model may be broken on request
 * (`agreement.outsideModel: label`) and then label the result.
 */
import * as z from 'zod';
import {
  axesOf,
  combinationCount,
  combinationsOf,
  COMBINATIONS_MAX,
  type Combination,
} from './combinations.ts';
import { problemsOf } from './schema-problems.ts';
import {
  typeText,
  pathText,
  type Problem,
  valueText,
  valueAt,
} from '../experiment/schema/problem.ts';
import { PER_NODE_LISTS } from '../experiment/schema/nodes.ts';
import { checkRule, type ConfigRule, type FieldName } from '../experiment/schema/rules/rule.ts';
import { sweptPathProblems } from './sweep-rules.ts';
import { KIND_LIST, KIND_NAMES, KINDS, kindOf } from '../kinds/kind-lookup.ts';
import { experimentSchema } from './schema.ts';
import type { Experiment, KindName } from '../experiment/experiment.ts';
import { isRecord, type UnknownRecord } from '../core/json.ts';

/** `experiment` is present exactly when there are no problems. */
export interface Validated {
  readonly experiment?: Experiment;
  readonly problems: readonly Problem[];
}

/**
 * Validates fields, then the rules between them. When fields are wrong, the rules that do not read
 * any of them are checked all the same, so that one attempt shows everything that needs fixing.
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
    // Rules on swept fields are checked for each combination instead.
    const replaced = axesOf(parsed.data).map(({ name }) => name);
    const problems = checkConfig(parsed.data, replaced);
    if (problems.length > 0) return { problems };
    const swept = sweepProblems(parsed.data);
    return swept.length === 0 ? { experiment: parsed.data, problems } : { problems: swept };
  }
  const problems = problemsOf(parsed.error.issues, data);
  const broken = problems.map(({ path }) => path.slice(0, path[0] === 'nodes' ? 1 : 2).join('.'));
  const repaired = experimentSchema.safeParse(withPlaceholders(data, broken));
  if (!repaired.success) return { problems };
  return { problems: [...problems, ...checkConfig(repaired.data, broken)] };
}

/** Guesses the kind from the sections, for data that names no valid kind. */
function guessKind(data: UnknownRecord): string {
  const meant = KIND_LIST.find(([, { sections }]) => sections.some((name) => name in data));
  return meant?.[0] ?? 'agreement';
}

/** Most combinations of a sweep whose problems are shown. */
const BROKEN_SHOWN_MAX = 3;

/** What is wrong with the combinations of a sweep, each of which is an experiment of its own. */
function sweepProblems(experiment: Experiment): readonly Problem[] {
  if (experiment.sweep === undefined) return [];
  const path = ['sweep'];
  const ofPaths = sweptPathProblems(experiment);
  if (ofPaths.length > 0) return ofPaths;
  const empty = axesOf(experiment).find(({ values }) => values.length === 0);
  if (empty !== undefined) {
    return [{ path: [...path, empty.name], message: 'to must not be below from' }];
  }
  if (combinationCount(experiment) > COMBINATIONS_MAX) {
    const message = `asks for ${combinationCount(experiment)} combinations; at most ${COMBINATIONS_MAX} are run`;
    return [{ path, message }];
  }
  const combinations = combinationsOf(experiment);
  const broken = combinations
    .map((combination) => ({ combination, problems: combinationProblems(combination) }))
    .filter(({ problems }) => problems !== '');
  const someRun = broken.length < combinations.length;
  if (someRun && experiment.sweep.skipInvalid) return [];
  // Each problem is told once, with the first combination that has it.
  const shown = [...new Set(broken.map(({ problems }) => problems))]
    .slice(0, BROKEN_SHOWN_MAX)
    .flatMap((text) => broken.find(({ problems }) => problems === text) ?? [])
    .map(({ combination, problems }) => `with ${combinationText(combination)}: ${problems}`);
  const more = broken.length - shown.length;
  return shown.map((message, index) => {
    if (index < shown.length - 1) return { path, message };
    const others = more > 0 ? ` (and ${more} more like this)` : '';
    const hint = someRun ? '; sweep.skipInvalid: true leaves such combinations out' : '';
    return { path, message: `${message}${others}${hint}` };
  });
}

/** What is wrong with a combination, on one line; empty when it can be run. */
export function combinationProblems({ data, problem, values }: Combination): string {
  if (problem !== undefined) return problem;
  const { problems } = validate(data);
  const isCounted = values.some(({ name }) => name === 'nodes.count');
  return problems
    .map(({ path, message }) => {
      const where = pathText(path);
      const isPerNode = PER_NODE_LISTS.some((list) => pathText(list) === where);
      return `${where}: ${isCounted && isPerNode ? drawnInstead(where) : message}`;
    })
    .join('; ');
}

/** A list with one entry per node fits one number of nodes only. */
function drawnInstead(list: string): string {
  const range = list === 'nodes.inputs' ? '{min: 0, max: 1}' : '...';
  return `with nodes.count swept, use ${list}: {uniform: ${range}}`;
}

/** `nodes.count = 4, agreement.rule = mean`. */
export function combinationText({ values }: Pick<Combination, 'values'>): string {
  return values.map(({ name, value }) => `${name} = ${valueText(value)}`).join(', ');
}

/** A copy without the broken fields, completed so that the schema accepts it. */
function withPlaceholders(data: UnknownRecord, broken: readonly FieldName[]): UnknownRecord {
  const copy: UnknownRecord = Object.fromEntries(
    Object.entries(data)
      .filter(([key]) => !broken.includes(key))
      .map(([key, section]) => [key, isRecord(section) ? without(section, key, broken) : section]),
  );
  const kind = KIND_LIST.find(([name]) => name === copy['experiment'])?.[1] ?? KINDS.agreement;
  // No rule sees the placeholders, because rules that read a broken field are skipped.
  const completed = Object.entries(kind.placeholders).map(([name, placeholder]) => {
    const section = copy[name];
    // `nodes` may be a list, so it cannot be merged with its placeholder.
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
    ? 'is empty; an experiment has at least the keys experiment and nodes, and what is to be done'
    : `expected keys and values (experiment: agreement, nodes: ...), found ${typeText(data)}`;
}

/**
 * Every rule that the experiment breaks and that it did not ask to break.
 * @param broken Fields that are not valid themselves; rules that read one of them are left out.
 */
export function checkConfig<K extends KindName>(
  experiment: Experiment<K>,
  broken: readonly FieldName[],
): readonly Problem[] {
  const label = valueAt(experiment, [experiment.experiment, 'outsideModel']) === 'label';
  const hint = `${experiment.experiment}.outsideModel: label runs it anyway, without any guarantee`;
  const rules: readonly ConfigRule<Experiment<K>>[] = kindOf<K>(experiment).rules;
  return rules
    .filter(({ reads }) => !reads.some((name) => broken.some(overlaps(name))))
    .flatMap((rule) => {
      if (rule.ofModel === undefined) return checkRule(rule, experiment);
      if (label) return [];
      return checkRule(rule, experiment).map((problem) => ({
        ...problem,
        message: `${problem.message}; ${hint}`,
      }));
    });
}

/** True for the field itself, the section around it and the fields inside it. */
function overlaps(name: FieldName): (other: FieldName) => boolean {
  return (other) => `${other}.`.startsWith(`${name}.`) || `${name}.`.startsWith(`${other}.`);
}
