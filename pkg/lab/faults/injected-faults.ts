/**
 * Handles faults that a user injects into a live run, such as `{"fault": "pause", "nodes": ["n1"]}`.
 * Parses and applies each request, and adds the faults to the experiment afterward.
 */
import { describeIssue, LabError } from '../../core/errors.ts';
import { compareNodeIds, type NodeId, MASTER } from '../../core/ids.ts';
import { propertiesOf } from '../../core/json.ts';
import { Random } from '../../core/random.ts';
import { joinWords } from '../../core/wording.ts';
import { pathText } from '../../experiment/schema/problem.ts';
import { validate } from '../../config/validate.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';
import {
  joinTimesOf,
  type ScheduledAction,
  type ScheduledFault,
  startMs,
} from '../../faults/schedule.ts';
import type { RunOutcome } from '../engine.ts';
import type { RunControl } from '../run-control.ts';
import { idList } from '../id-list.ts';
import { asRecord } from '../../wire/schema.ts';
import type { RunPlan } from '../../experiment/plan.ts';
import { drawsOf, planRun } from '../planner.ts';
import { resolveDraws } from '../../config/resolved.ts';
import type { FaultBudget } from '../../checkers/fault-budget.ts';
import { assertWithinF, killedBy, randomCrashesOf } from '../../experiment/crashes.ts';
import { faultyNodesOf, resolveSchedule } from '../../experiment/schedule.ts';
import { faultsOf } from '../../experiment/schema/nodes.ts';
import { waitsForTest, scheduleEntryOf } from '../../experiment/schema/schedule-entry.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { MASTER_FACTS } from '../../trace/facts.ts';
import { isInstant, ACTION_KINDS, effectOf } from '../../faults/traits.ts';

/** The faults that the live view can inject. `restart` keeps nodes down until the fault is healed. */
const ACTIONS: Readonly<Record<string, ScheduledAction>> = {
  crash: { kind: 'crash' },
  restart: { kind: 'restart' },
  pause: { kind: 'pause' },
  partition: { kind: 'partition', direction: 'both' },
};

type UntimedFault = Pick<ScheduledFault, 'action' | 'nodes'>;

type FaultRequest = UntimedFault | 'heal';

/** @throws {RangeError | ShapeError} if the body isn't a valid request. */
export function parseFaultRequest(body: unknown, ids: readonly NodeId[]): FaultRequest {
  const { fault, nodes } = asRecord(body, 'order');
  if (fault === 'heal') return 'heal';
  const action = typeof fault === 'string' && Object.hasOwn(ACTIONS, fault) && ACTIONS[fault];
  if (typeof action !== 'object') {
    throw new RangeError(`"fault" must be one of: heal, ${Object.keys(ACTIONS).join(', ')}`);
  }
  if (!Array.isArray(nodes))
    throw new RangeError('"nodes" must list at least one node in this run');
  if (nodes.length === 0) throw new RangeError('Select a node first.');
  for (const id of nodes) {
    if (!ids.includes(id))
      throw new RangeError(
        `${JSON.stringify(id)} isn't the ID of a node in this run, which has ${idList(ids)}.`,
      );
  }
  return { action, nodes: ids.filter((id) => nodes.includes(id)) };
}

export async function applyFaultRequest(request: FaultRequest, control: RunControl): Promise<void> {
  await (request === 'heal' ? control.heal() : control.inject(request.action, request.nodes));
}

/** The faults that can start at any moment. A node plans for the others before the run. */
const INJECTABLE = ACTION_KINDS.filter((kind) => effectOf(kind) !== 'planned');

/** The keys of a schedule entry that say when it applies, and those that tie it to what the nodes do. */
const TIMES = ['atMs', 'atRound', 'whenDecided', 'forMs'];
const TRIGGERS = ['after', 'times', 'latestMs', 'aimed'];

/**
 * Reads an entry of `faults.schedule` that has no times and no random choices.
 * @throws {RangeError} unless the experiment could schedule it.
 */
export function parseInjectedEntry(config: ExperimentConfig, given: unknown): UntimedFault {
  const entry = propertiesOf(given);
  const { fault, nodes = 'all', edges = [] } = entry;
  const [time, trigger] = [TIMES, TRIGGERS].map((keys) =>
    keys.find((key) => entry[key] !== undefined),
  );
  if (!INJECTABLE.some((kind) => kind === fault))
    throw new RangeError(
      `Pass an object whose "fault" is ${joinWords(INJECTABLE, 'or')}, such as { fault: "cut", edges: ["n1 <> n2"] }. Other faults have to be in faults.schedule.`,
    );
  if (trigger !== undefined)
    throw new RangeError(
      `A fault with "${trigger}" has to be in faults.schedule, because an injected fault starts at once, between two steps.${trigger === 'after' ? ' Only a crash, restart, or split can wait for an action.' : ''}`,
    );
  if (fault !== 'cut' && entry['edges'] !== undefined)
    throw new RangeError(
      'Only a "cut" takes edges. List "nodes" instead, which affects all of their links.',
    );
  if (time !== undefined)
    throw new RangeError(
      `Remove "${time}". The fault starts now, and ${isInstant(fault) ? 'is permanent' : 'lasts until you heal it'}.`,
    );
  if (!(Array.isArray(nodes) || nodes === 'all') || !Array.isArray(edges))
    throw new RangeError(
      'List the nodes or edges in an array, because a test makes its own choices.',
    );
  // The engine later checks how the fault combines with the run's other faults.
  const { liars: _liars, plan: _plan, random: _random, ...others } = faultsOf(config);
  const schedule = [{ ...entry, atMs: 0, ...(!isInstant(fault) && { forMs: 1 }) }];
  const { experiment, problems } = validate(
    withPermissions({ ...config, faults: { ...others, schedule } }, 'faults'),
  );
  const [parsed] = experiment === undefined ? [] : resolveSchedule(experiment, Random.fromSeed(0));
  if (parsed !== undefined)
    return { action: parsed.action, nodes: [...new Set(parsed.nodes)].toSorted(compareNodeIds) };
  const issues = problems.map(({ path, message }) =>
    describeIssue({
      path: pathText(path).replace(/^faults\.schedule\[0\]\.?/, ''),
      message: withoutTimes(message),
    }),
  );
  throw new RangeError(issues.join(' '));
}

/** Removes the keys that only a schedule accepts from a message that suggests keys. */
function withoutTimes(message: string): string {
  const key = `(?:${[...TIMES, ...TRIGGERS].join('|')})`;
  return message.replaceAll(new RegExp(`, ${key}(?=[,.]|$)| Did you mean ${key}\\?`, 'g'), '');
}

/**
 * Checks injected faults against the rules for an experiment file, assuming that the user will heal them. They may
 * exceed f, and the planned crashes are left to `master/crash-cap.ts`.
 * @throws {RangeError}
 */
export function assertInjectable(plan: RunPlan, injected: readonly ScheduledFault[]): void {
  const healed = injected.map((fault) =>
    isInstant(fault.action.kind) ? fault : { forMs: 1, ...fault },
  );
  const data = withEntries(configSparing(plan, plan.setup.plan.ids), healed);
  const [problem] = validate(withPermissions(data, 'faults')).problems;
  if (problem !== undefined) throw new RangeError(problem.message);
}

/** @throws {RangeError} if a kill would exceed f in the simulator, where random crashes don't give way to it. */
export function assertPlanHasRoom(
  plan: RunPlan,
  { f, liars }: FaultBudget,
  injected: readonly ScheduledFault[],
  fault: ScheduledFault,
): void {
  if (faultsOf(plan.config).allowOverBudget === true) return;
  const { crashes } = plan.setup.plan;
  const others = [...liars, ...crashes.map(({ node }) => node)];
  others.push(...killedBy('crash', [...plan.schedule, ...injected]));
  if (!plan.setup.ownsNode)
    others.push(...faultyNodesOf(plan.schedule), ...killedBy('restart', injected));
  const { points, entries } = randomCrashesOf(plan);
  const advice = ' To choose the crashes yourself, set faults.crash.probability=0.';
  assertWithinF(plan.setup, f, others, fault, points.length + entries.length > 0 ? advice : '');
}

/**
 * Plans a run again with the faults and requests that it really had, and for as long as a callback held it.
 * @throws {LabError} `ERR_INJECTED`.
 */
export function planAsRun(
  plan: RunPlan,
  { injected = [], lost = [], spared = [], requests = [], heldMs, runMs }: RunOutcome,
): RunPlan {
  const added = [...injected, ...lost, ...joinsAfter(runMs, plan, injected)];
  if (added.length + spared.length + requests.length === 0 && heldMs === undefined) return plan;
  let config = configSparing(plan, spared);
  if (heldMs !== undefined) config = { ...config, master: { ...config.master, holdMs: heldMs } };
  const planned = plan.setup.plan;
  if (
    requests.length > 0 &&
    config.experiment === 'protocol' &&
    planned.experiment === 'protocol'
  ) {
    // List the generated requests too, so that every request keeps its ID.
    const { load: _, ...protocol } = config.protocol;
    const listed = [...planned.requests.map(({ id: _id, ...request }) => request), ...requests];
    config = { ...config, protocol: { ...protocol, requests: listed } };
  }
  const whole = withInjectedFaults(config, added);
  return planRun(whole, plan.setup.seed, { isLive: true });
}

/** If a test ended before it let some nodes join, they join just after that time in the stored experiment. */
function joinsAfter(
  endMs: number,
  { schedule, setup }: RunPlan,
  injected: readonly ScheduledFault[],
): readonly ScheduledFault[] {
  const joined = joinTimesOf(injected);
  const nodes = schedule
    .flatMap((fault) => (fault.when.kind === 'test' ? fault.nodes : []))
    .filter((id) => !joined.has(id));
  const when = { kind: 'time', ms: Math.min(Math.ceil(endMs + 1), setup.runMs - 1) } as const;
  return nodes.length === 0 ? [] : [{ action: { kind: 'join' }, nodes, when }];
}

/** Leaves out what the stored experiment lacks, which is the crashes that we didn't cause. */
export function asStored(outcome: RunOutcome): RunOutcome {
  const { injected = [], spared = [] } = outcome;
  return { ...outcome, lost: [], spared: injected.length === 0 ? [] : spared };
}

function configSparing(plan: RunPlan, spared: readonly NodeId[]): ExperimentConfig {
  const draws = drawsOf(plan);
  return resolveDraws(plan.config, {
    ...draws,
    crashes: draws.crashes.filter(({ node }) => !spared.includes(node)),
    schedule: scheduleSparing(plan, spared).filter((fault) => fault !== undefined),
  });
}

/** Takes the spared nodes out of the random crashes. An entry with no nodes left becomes undefined. */
function scheduleSparing(
  plan: RunPlan,
  spared: readonly NodeId[],
): readonly (ScheduledFault | undefined)[] {
  const { entries } = randomCrashesOf(plan);
  return plan.schedule.map((fault) => {
    if (!entries.includes(fault)) return fault;
    const nodes = fault.nodes.filter((id) => !spared.includes(id));
    return nodes.length === 0 ? undefined : { ...fault, nodes };
  });
}

/**
 * Returns a function that makes a record match the schedule of `planAsRun`, which can drop entries and turn restarts
 * into crashes.
 */
export function recordReviser(
  plan: RunPlan,
  { spared = [], injected = [] }: RunOutcome,
): (record: TraceRecord) => TraceRecord {
  const dropped = scheduleSparing(plan, spared).flatMap((fault, i) =>
    fault === undefined || fault.when.kind === 'test' ? i : [],
  );
  const moved = (entry: number): number => entry - dropped.filter((i) => i < entry).length;
  return (record) => {
    const fact = record.node === MASTER ? MASTER_FACTS.read(record) : undefined;
    if (fact?.kind === 'end' && fact.idleFaults !== undefined)
      return { ...record, idleFaults: fact.idleFaults.map(moved) };
    if (fact?.kind !== 'fault' || fact.entry === undefined) return record;
    const { entry: _, ...rest } = record;
    if (dropped.includes(fact.entry)) return rest;
    const added = injected[fact.entry - plan.schedule.length];
    const isCrash = added !== undefined && isUnhealedRestart(added);
    return { ...record, entry: moved(fact.entry), ...(isCrash && { action: { kind: 'crash' } }) };
  };
}

/**
 * Adds the injected faults to the schedule so that the run can be reproduced. If necessary, also relaxes validation to
 * allow more than `f` faulty nodes or faults outside the fault model. The run's result reports either case.
 * @param config The experiment, with all random choices resolved.
 * @throws {LabError} `ERR_INJECTED` if no valid experiment has these faults, so the run can't be reproduced.
 */
export function withInjectedFaults(
  config: ExperimentConfig,
  injected: readonly ScheduledFault[],
): ExperimentConfig {
  const data = withEntries(config, injected);
  const attempts = [data, withPermissions(data, 'faults'), withPermissions(data, 'all')].map(
    validate,
  );
  const experiment = attempts.find((attempt) => attempt.experiment !== undefined)?.experiment;
  if (experiment !== undefined) return { ...experiment, name: config.name };
  const problems = attempts[0]?.problems ?? [];
  const text = problems
    .map(({ path, message }) => describeIssue({ path: pathText(path), message }))
    .join(' ');
  throw new LabError('ERR_INJECTED', `The injected faults can't be reproduced: ${text}`);
}

interface UnvalidatedExperiment {
  readonly experiment: string;
  readonly faults: object;
}

function withEntries(
  config: ExperimentConfig,
  added: readonly ScheduledFault[],
): UnvalidatedExperiment {
  const schedule = [
    // The test's own joins take the place of the entries that waited for them.
    ...config.faults.schedule.filter((entry) => !waitsForTest(entry)),
    ...added.map((fault) => scheduleEntryOf(asScheduled(fault, config))),
  ];
  return { ...config, faults: { ...config.faults, schedule } };
}

/** Rounds an injected fault's times to a tenth of a millisecond, and says what became of it if it never healed. */
function asScheduled(fault: ScheduledFault, { master }: ExperimentConfig): ScheduledFault {
  const { action, nodes } = fault;
  // A `hold` needs an end, but a test that failed never healed it.
  const forMs = fault.forMs ?? (action.kind === 'hold' ? master.runMs : undefined);
  return {
    action: isUnhealedRestart(fault) ? { kind: 'crash' } : action,
    nodes,
    when: { kind: 'time', ms: roundToTenth(startMs(fault)) },
    ...(forMs !== undefined && { forMs: Math.max(0.1, roundToTenth(forMs)) }),
  };
}

function isUnhealedRestart({ action, forMs }: ScheduledFault): boolean {
  return action.kind === 'restart' && forMs === undefined;
}

const roundToTenth = (ms: number): number => Math.round(ms * 10) / 10;

/** Relaxes an experiment to allow more than `f` faults. With `all`, also allows faults outside the fault model. */
function withPermissions(config: UnvalidatedExperiment, what: 'faults' | 'all'): object {
  const { experiment, faults } = config;
  const section = asRecord({ ...config }, 'experiment')[experiment];
  const labels = what === 'all' && typeof section === 'object' && section !== null;
  return {
    ...config,
    ...(labels && 'outsideModel' in section
      ? { [experiment]: { ...section, outsideModel: 'label' } }
      : {}),
    faults: { ...faults, ...('allowOverBudget' in faults ? { allowOverBudget: true } : {}) },
  };
}
