/**
 * Generates random experiments of every kind from a seed. They're valid and stay within their protocols' fault
 * tolerance, so a `fail` verdict always indicates a bug. Agreement experiments come from the swarm testing generator
 * (`search/swarm.ts`).
 */
import { Random, pick } from '../../pkg/core/random.ts';
import { validate } from '../../pkg/config/validate.ts';
import { swarm } from '../../pkg/lab/search/seed-experiment.ts';
import { experimentOf } from '../support/experiments/simulate.ts';
import type { ExperimentConfig } from '../../pkg/experiment/experiment.ts';
import { withDependentDefaults } from '../../pkg/config/dependent-defaults.ts';

export const KINDS = [
  'agreement',
  'rumors',
  'membership',
  'averaging',
  'vectors',
  'clocks',
  'broadcast',
  'graph-agreement',
] as const;
export type Kind = (typeof KINDS)[number];

/**
 * Returns the kinds of experiment that an engine supports. Clock experiments need the simulator, because processes on
 * one machine share a clock.
 */
export function kindsOn(engine: ExperimentConfig['engine']): readonly Kind[] {
  return KINDS.filter((kind) => engine === 'sim' || kind !== 'clocks');
}

/** The maximum number of attempts to generate a valid experiment. Most attempts succeed. */
const ATTEMPTS_MAX = 200;

/** Generates the fields of an experiment file. The same kind and seed always give the same fields. */
export function drawExperiment(
  kind: Kind,
  seed: number,
  engine: ExperimentConfig['engine'],
): object {
  const root = Random.fromSeed(seed).fork(`random:${kind}`);
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const fields = { seed, ...draw(kind, seed, engine, root.fork(`${attempt}`)), engine };
    if (validate(withDependentDefaults(fields)).problems.length === 0) return fields;
  }
  throw new Error(`seed ${seed} draws no valid experiment of ${kind}`);
}

function draw(
  kind: Kind,
  seed: number,
  engine: ExperimentConfig['engine'],
  random: Random,
): object {
  switch (kind) {
    case 'agreement':
      return drawAgreement(seed, engine, random);
    case 'graph-agreement':
      return drawGraphAgreement(random);
    case 'rumors':
    case 'membership':
    case 'averaging':
      return drawGossip(kind, random);
    case 'vectors':
      return drawVectors(random);
    case 'clocks':
      return drawClocks(random);
    case 'broadcast':
      return drawBroadcast(random);
  }
}

const BASE = experimentOf({
  nodes: { count: 3, inputs: [0, 1, 2] },
  agreement: { f: 1, epsilon: 0.01 },
});

function drawAgreement(seed: number, engine: ExperimentConfig['engine'], random: Random): object {
  // Over TCP, lower the timeout to one minute. The generator's one-hour timeout is meant for virtual time, and is too
  // long to wait for a stuck run.
  const { master, ...drawn } = swarm(BASE, seed + random.integer(1000) * 1_000_000);
  return { ...drawn, master: { ...master, ...(engine === 'tcp' && { runMs: 60_000 }) } };
}

function drawGraph(random: Random): unknown {
  const seed = random.integer(100);
  return pick(
    [
      'complete',
      'wheel',
      { kind: 'chord', offsets: [1, 2, 3] },
      { kind: 'erdos-renyi', probability: 0.8, connected: true, seed },
      { kind: 'preferential-attachment', m: 3, seed },
    ],
    random,
  );
}

function drawGraphAgreement(random: Random): object {
  const sequence = [drawGraph(random), drawGraph(random)];
  const hasFailingEdges = random.fork('edges').chance(1 / 3);
  return {
    experiment: 'agreement',
    nodes: { count: 5 + random.integer(5) },
    agreement: {
      model: 'sync-graph',
      f: 'max',
      epsilon: 0.01,
      topology: pick([sequence[0], { sequence }], random),
      weights: pick(['equal', 'equal', 'metropolis', { step: 0.1 }], random),
      ...(hasFailingEdges && { edgeProbability: 0.5 }),
      stop: pick(['master', { after: 100 }], random),
    },
    faults: { liars: { nodes: 'f', strategy: pick(['constant', 'split-brain', 'mimic'], random) } },
  };
}

function drawGossip(kind: 'rumors' | 'membership' | 'averaging', random: Random): object {
  const count = 2 + random.integer(kind === 'averaging' ? 9 : 14);
  const mode = pick(['reliable', 'reliable', 'spec', 'push', 'pull', 'push-pull'], random);
  const more = random.fork('more');
  return {
    experiment: 'gossip',
    nodes: kind === 'averaging' ? { count, inputs: drawNumbers(count, random) } : { count },
    ...(kind === 'rumors' && {
      gossip: {
        mode,
        messages: {
          count: 1 + random.integer(30),
          perSecond: pick([5, 50, 1000], random),
          from: pick(['all', 'random'], more),
        },
        ...(more.chance(0.3) && { peersPerRound: 2 + more.integer(2) }),
      },
    }),
    ...((kind === 'membership' || (kind === 'rumors' && random.chance(0.3))) && { membership: {} }),
    ...(kind === 'averaging' && {
      averaging: {
        protocol: pick(['push-pull', 'pairwise', 'push-sum'], random),
        ...(more.chance(0.3) && { stop: { after: 60 } }),
      },
    }),
    network: drawNetwork(random),
    faults: withJoins(
      { schedule: drawSchedule(random), ...(more.chance(0.2) && { random: { cuts: 2 } }) },
      count,
      random.fork('joins'),
    ),
  };
}

/** Lets a few nodes join late, in half of the larger experiments. Some of those also have churn. */
function withJoins(
  faults: { readonly schedule: readonly Entry[]; readonly random?: object },
  count: number,
  random: Random,
): object {
  // A fault can select a minority, or one of the nodes that haven't crashed, so enough of them must be there.
  const most = Math.floor((count - faults.schedule.length - Math.floor(count / 2)) / 2);
  if (most < 1 || !random.chance(1 / 2)) return faults;
  const joins = 1 + random.integer(most);
  if (random.chance(0.5)) {
    const join = { fault: 'join', nodes: joins, atMs: pick([0, 50, 1000, 4000], random) };
    return { ...faults, schedule: [...faults.schedule, join] };
  }
  const churn = pick([false, { stayMs: 8000 }, { stayMs: 4000, awayMs: 200 }], random);
  return { ...faults, random: { ...faults.random, joins, forMs: 2000, ...(churn && { churn }) } };
}

function drawVectors(random: Random): object {
  const count = 3 + random.integer(8);
  const dimension = 2 + random.integer(3);
  const rule = pick(['mid-extremes', 'coordinate-wise', 'trimmed-midpoint', 'safe-area'], random);
  const isBoxed = rule === 'coordinate-wise' || rule === 'trimmed-midpoint';
  const bearsLies = rule === 'trimmed-midpoint' || rule === 'safe-area';
  const f = random.integer(3);
  const inputs = Array.from({ length: count }, () => drawNumbers(dimension, random));
  return {
    experiment: 'vectors',
    nodes: { count },
    vectors: { inputs, rule, f, epsilon: 0.1, ...(isBoxed && { validity: 'box' }) },
    network: { delayMs: drawDelay(random) },
    faults: {
      crash: { probability: pick([0, 0.01, 0.2], random) },
      ...(bearsLies &&
        f > 0 && {
          liars: {
            nodes: 1 + random.integer(f),
            strategy: pick(['equivocate', 'extreme'], random),
          },
        }),
    },
  };
}

function drawClocks(random: Random): object {
  const f = random.integer(3);
  const count = 3 * f + 1 + random.integer(5);
  const spread = pick([0, 10, 250], random);
  return {
    experiment: 'clocks',
    nodes: { count },
    clocks: {
      offsetsMs: { uniform: { min: -spread, max: spread } },
      f,
      periodMs: 4000,
      rounds: 2 + random.integer(10),
    },
    network: {
      delayMs: { min: 1, max: 1 + random.integer(10) },
      clockDrift: pick([0, 1e-5, 1e-3], random),
    },
    faults: {
      crash: { probability: pick([0, 0.05], random) },
      ...(f > 0 && random.chance(0.5) && { liars: { nodes: 1 + random.integer(f) } }),
    },
  };
}

function drawBroadcast(random: Random): object {
  return {
    experiment: 'broadcast',
    nodes: { count: 2 + random.integer(12) },
    broadcast: {
      // Use only the variants that guarantee delivery under message loss.
      variant: pick(['direct', 'batched', 'star', 'tree', 'topology'], random),
      topology: pick(['grid', 'line', 'total'], random),
      rate: pick([10, 100], random),
      loadMs: 2000,
    },
    network: drawNetwork(random),
    faults: { schedule: drawSchedule(random).filter(({ fault }) => fault !== 'crash') },
  };
}

/** Generates numbers that are ordinary, all equal, huge, tiny, or prone to catastrophic cancellation. */
function drawNumbers(count: number, random: Random): number[] {
  const base = random.uniform(-10, 10);
  const scale = pick([1, 1, 1e-12, 1e12], random);
  const isEqual = random.chance(0.15);
  const cancels = random.chance(0.15);
  return Array.from({ length: count }, (_, index) => {
    if (isEqual) return base;
    if (cancels) return (index % 2 === 0 ? 1 : -1) * 1e15 + random.integer(3);
    return base * scale + random.uniform(0, scale);
  });
}

function drawDelay(random: Random): unknown {
  const regional = { regions: { east: [0, 20], west: [9, 1] }, jitter: 0.3 };
  return pick([0, 5, { min: 0, max: 20 }, { mean: 5 }, regional], random);
}

function drawNetwork(random: Random): object {
  return {
    delayMs: drawDelay(random),
    loss: pick([0, 0, 0, 0.05, 0.2], random),
    duplicate: pick([0, 0, 0.2], random),
    reorder: pick([0, 0, 0.2], random),
  };
}

interface Entry {
  readonly fault: string;
}

/** Generates up to four faults of any kind. Several of them may hit the same node. */
function drawSchedule(random: Random): readonly Entry[] {
  const length = random.chance(0.4) ? 0 : 1 + random.integer(4);
  return Array.from({ length }, () => {
    const fault = pick(
      ['crash', 'restart', 'pause', 'burn', 'partition', 'loss', 'duplicate', 'reorder', 'delay'],
      random,
    );
    const when = { atMs: random.integer(3000) };
    const nodes = pick(['one', 'minority'], random);
    const forMs = pick([100, 1000, 5000], random);
    if (fault === 'crash') return { fault, nodes: 'one', ...when };
    if (fault === 'delay') return { fault, nodes, ms: 30, forMs, ...when };
    if (fault === 'loss' || fault === 'duplicate' || fault === 'reorder') {
      return { fault, nodes, share: pick([0.2, 1], random), forMs, ...when };
    }
    return { fault, nodes, forMs, ...when };
  });
}
