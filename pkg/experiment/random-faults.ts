/** Expands `faults.random`, such as "five restarts", into scheduled faults that are drawn from the seed. */
import { compareNodeIds, type NodeId } from '../core/ids.ts';
import type { Random } from '../core/random.ts';
import {
  type NodeActivity,
  type ScheduledAction,
  type ScheduledFault,
  type Trigger,
  startMs,
} from '../faults/schedule.ts';
import { honestIds, nodeCount, kindSetting, nodeIds } from './schema/nodes.ts';
import type { CommonExperiment, Experiment } from './experiment.ts';
import {
  COUNTED_FAULTS,
  type CountedFault,
  type RandomFaults,
  faultCount,
} from './schema/sections/random-faults.ts';
import type { ScheduleEntry } from './schema/schedule-entry.ts';

type TimeTrigger = Extract<Trigger, { readonly kind: 'time' }>;

/** The shortest fault, in ms. */
const SHORTEST_MS = 1;

/** The shortest window into which all faults of a run may fall, as a share of `forMs`. */
const BURST_SHARE_MIN = 0.03;

/** The probability that a restart strikes right after each activity. The remaining restarts strike at a fixed time. */
const ACTIVITY_SHARES: readonly (readonly [NodeActivity, number])[] = [
  ['send', 0.2],
  ['turn', 0.3],
  ['save', 0.15],
  ['answer', 0.15],
];

/** The share of splits that wait for a node to emit a fact, by which users mark moments such as an election. */
const WAITING_SHARE = 0.8;

export function drawFaults(experiment: Experiment, random: Random): readonly ScheduledFault[] {
  const requested = randomFaultsOf(experiment);
  if (requested === undefined) return [];
  const { fromMs, forMs, lastMs } = requested;
  // Only the nodes of a user's protocol save, emit, and read the time of day.
  const isProtocol = experiment.experiment === 'protocol';
  const countOf = countsOfSeed(requested, random.fork('random:kinds'));
  const victims = drawNodes(
    honestIds(experiment),
    Math.min(countOf('crashes'), spareFaults(experiment)),
    random.fork('random:victims'),
  );
  // A restart would bring back a node that is to stay dead.
  const honest = honestIds(experiment).filter((id) => !victims.includes(id));
  const faultyMax = Math.max(1, kindSetting(experiment, 'f') ?? 1);
  const minority = Math.max(1, Math.floor((nodeCount(experiment) - 1) / 2));
  // Some seeds put all faults into a short window, because a bug may need several of them within one election.
  const burst = random.fork('random:burst');
  const width = forMs * BURST_SHARE_MIN ** burst.float();
  const beginsAt = fromMs + burst.float() * (forMs - width);
  const draw = (
    action: ScheduledAction,
    count: number,
    nodesMax: number,
    when: (stream: Random) => TimeTrigger,
  ): ScheduledFault[] =>
    Array.from({ length: count }, (_, i) => {
      // Each fault has its own random stream, so adding one does not change the others.
      const stream = random.fork(`random:${action.kind}#${i + 1}`);
      const begins = when(stream);
      // Durations are log-uniform: state that a node forgets shows when it restarts almost at once.
      const durationMs = SHORTEST_MS * (lastMs / SHORTEST_MS) ** stream.float();
      const size = begins.after === undefined ? 1 + stream.integer(nodesMax) : 1;
      return {
        action,
        nodes: drawNodes(honest, size, stream),
        when: begins,
        forMs: toWholeMs(durationMs),
      };
    });
  const atTime = (stream: Random): TimeTrigger => ({
    kind: 'time',
    ms: toWholeMs(beginsAt + stream.float() * width),
  });
  const atTimeOrActivity = (stream: Random): TimeTrigger => {
    let roll = stream.float();
    const after = ACTIVITY_SHARES.find(([, share]) => (roll -= share) < 0)?.[0];
    return { ...atTime(stream), ...(after === undefined ? {} : { after }) };
  };
  const streams = (kind: 'splits' | 'clockJumps', name: string): readonly Random[] =>
    Array.from({ length: countOf(kind) }, (_, i) => random.fork(`random:${name}#${i + 1}`));
  const anyTime = (stream: Random): number => toWholeMs(fromMs + stream.float() * forMs);
  const ids = nodeIds(experiment);
  const drawSplit = (stream: Random): ScheduledFault => ({
    action: { kind: 'partition', direction: 'both' },
    when: {
      kind: 'time',
      ms: anyTime(stream),
      ...(stream.chance(WAITING_SHARE) && isProtocol && { after: 'emit' }),
    },
    nodes: drawNodes(ids, 1 + stream.integer(Math.floor(ids.length / 2)), stream),
    forMs: lastMs,
    isSplit: true,
  });
  const drawJump = (stream: Random): ScheduledFault => ({
    action: {
      kind: 'clock',
      ms: toWholeMs(10 * 1000 ** stream.float()) * (stream.chance(0.5) ? 1 : -1),
    },
    nodes: drawNodes(honest, 1, stream),
    when: { kind: 'time', ms: anyTime(stream) },
  });
  const hasPeers = ids.length > 1;
  const doomed = new Set(experiment.faults.plan?.map(({ node }) => node));
  return [
    ...draw(
      { kind: 'restart' },
      countOf('restarts'),
      faultyMax,
      isProtocol ? atTimeOrActivity : atTime,
    ),
    ...(hasPeers
      ? draw({ kind: 'partition', direction: 'both' }, countOf('partitions'), minority, atTime)
      : []),
    ...draw({ kind: 'pause' }, countOf('pauses'), faultyMax, atTime),
    ...(hasPeers ? streams('splits', 'split').map(drawSplit) : []),
    ...(isProtocol ? streams('clockJumps', 'clock').map(drawJump) : []),
    ...victims.map((id): ScheduledFault => ({
      action: { kind: 'crash' },
      nodes: [id],
      when: { kind: 'time', ms: anyTime(random.fork(`random:crash:${id}`)) },
    })),
    ...honest
      .filter((id) => !doomed.has(id))
      .flatMap((id) => drawChurn(id, requested, random.fork(`random:churn:${id}`))),
  ].toSorted((a, b) => startMs(a) - startMs(b));
}

/**
 * Faults of one kind can hide a bug that needs another, so `all` draws the kinds for each seed (Groce et al., "Swarm
 * Testing", 2012). Counts that are named always apply.
 */
function countsOfSeed(requested: RandomFaults, random: Random): (kind: CountedFault) => number {
  const drawn = COUNTED_FAULTS.filter((kind) => random.fork(kind).chance(1 / 2));
  return (kind) => requested[kind] ?? (drawn.includes(kind) ? faultCount(requested, kind) : 0);
}

/** How many nodes of a user's protocol may die, if the file does not let any die or lie by other means. */
export function spareFaults(experiment: Experiment): number {
  if (experiment.experiment !== 'protocol') return 0;
  const { plan = [], crash, schedule } = experiment.faults;
  if (
    plan.length > 0 ||
    (crash?.probability ?? 0) > 0 ||
    schedule.some(({ fault }) => fault === 'crash')
  )
    return 0;
  const honest = honestIds(experiment).length;
  const spare = (kindSetting(experiment, 'f') ?? 0) - (nodeCount(experiment) - honest);
  return Math.max(0, Math.min(spare, honest - 1));
}

export function randomFaultsOf({
  faults,
}: Pick<CommonExperiment, 'faults'>): RandomFaults | undefined {
  return faults.random;
}

/** The absences of one node. */
function drawChurn(
  id: NodeId,
  { churn, fromMs, forMs }: RandomFaults,
  random: Random,
): readonly ScheduledFault[] {
  if (churn === undefined) return [];
  const exponential = (mean: number): number => toWholeMs(-mean * Math.log(1 - random.float()));
  const absences: ScheduledFault[] = [];
  const endMs = fromMs + forMs;
  for (let ms = fromMs + exponential(churn.stayMs); ms < endMs; ms += exponential(churn.stayMs)) {
    const awayMs = Math.min(exponential(churn.awayMs), endMs - ms);
    absences.push({
      action: { kind: 'restart' },
      nodes: [id],
      when: { kind: 'time', ms },
      forMs: awayMs,
    });
    ms += awayMs;
  }
  return absences;
}

/** A drawn fault as an entry of `faults.schedule`. */
export function scheduleEntryOf(fault: ScheduledFault): ScheduleEntry {
  const { action, nodes, when, forMs = 0, isSplit } = fault;
  const [atMs, after] = [startMs(fault), when.kind === 'time' ? when.after : undefined];
  if (action.kind === 'clock') return { fault: 'clock', nodes, atMs, ms: action.ms };
  if (action.kind === 'crash') return { fault: 'crash', nodes, atMs };
  if (isSplit === true)
    return { fault: 'split', nodes, atMs, ...(after === 'emit' && { after }), forMs };
  if (action.kind === 'partition')
    return { fault: 'partition', nodes, direction: action.direction, atMs, forMs };
  if (action.kind === 'pause') return { fault: 'pause', nodes, atMs, forMs };
  return {
    fault: 'restart',
    nodes,
    atMs,
    ...(after !== undefined && after !== 'emit' && { after }),
    forMs,
  };
}

function drawNodes(ids: readonly NodeId[], size: number, random: Random): readonly NodeId[] {
  return ids
    .map((id) => ({ id, key: random.fork(id).float() }))
    .toSorted((a, b) => a.key - b.key)
    .slice(0, size)
    .map(({ id }) => id)
    .toSorted(compareNodeIds);
}

const toWholeMs = (ms: number): number => Math.max(SHORTEST_MS, Math.round(ms));
