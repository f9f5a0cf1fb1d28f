/** Generates small random experiments of every kind from a seed, covering the settings that a file can contain. */
import { Random, pick } from '../../../pkg/core/random.ts';
import type { AgreementConfig } from '../../../pkg/kinds/agreement/schema.ts';
import { validate } from '../../../pkg/config/validate.ts';
import { swarm } from '../../../pkg/lab/search/seed-experiment.ts';
import { experimentOf } from './simulate.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';

type Kind = ExperimentConfig['experiment'];

/** The maximum number of attempts to generate a valid experiment. About half of all attempts succeed. */
const ATTEMPTS_MAX = 1000;

const BASE: AgreementConfig = experimentOf({
  name: 'drawn',
  nodes: { count: 4, inputs: { uniform: { min: 0, max: 1 } } },
  agreement: { f: 1, epsilon: 0.01 },
});

/** Generates the experiment for a seed. */
export function randomExperimentOfKind(kind: Kind, seed: number): ExperimentConfig {
  if (kind === 'agreement') return swarm(BASE, seed);
  const root = Random.fromSeed(seed).fork(kind);
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const random = root.fork(`${attempt}`);
    const data = { experiment: kind, engine: 'sim', trace: { level: 'full' } };
    const { experiment } = validate({ ...data, ...DRAWS[kind](random) });
    if (experiment !== undefined) return { ...experiment, name: 'drawn' };
  }
  throw new Error(`seed ${seed} draws no valid experiment of ${kind}`);
}

const DRAWS: Readonly<Record<Exclude<Kind, 'agreement'>, (random: Random) => object>> = {
  gossip: (random) => ({
    nodes: pick(
      [
        { count: 5, inputs: { uniform: { min: -1, max: 1 } } },
        [{ id: 'a', input: 1 }, { input: -0 }, { input: 1e300 }, { id: 'no', input: 0.1 }],
      ],
      random,
    ),
    ...some({ forMs: 1500 }, random),
    ...some(
      {
        gossip: {
          mode: pick(['spec', 'push', 'pull', 'push-pull', 'reliable'], random),
          messages: { count: 3 },
          stop: pick(['never', { counter: 2 }, { coin: 3, feedback: false }], random),
          fanOut: pick([2, 'log2', { ln: 1 }, { missing: 0.1 }], random),
          settleMs: 1000,
        },
      },
      random,
    ),
    ...some({ membership: { detectMs: 2500, probeMs: 700 } }, random),
    ...some(
      { averaging: { protocol: pick(['push-sum', 'pairwise', 'push-pull'], random), cycles: 9 } },
      random,
    ),
    network: drawNetwork(random),
    faults: drawSchedule(random),
  }),
  broadcast: (random) => ({
    nodes: { count: 2 + random.integer(6) },
    broadcast: {
      variant: pick(['direct', 'batched', 'star', 'tree', 'topology', 'flood'], random),
      topology: pick(['grid', 'line', 'total'], random),
      rate: 50,
      loadMs: 500,
      recoveryMs: 500,
    },
    network: drawNetwork(random),
    faults: drawSchedule(random),
  }),
  vectors: (random) => {
    const rule = pick(['mid-extremes', 'coordinate-wise', 'trimmed-midpoint', 'safe-area'], random);
    const lies = rule === 'trimmed-midpoint' || rule === 'safe-area';
    return {
      nodes: { count: 7 },
      vectors: {
        inputs: pick(
          [
            { uniform: { dimension: 2, min: -1, max: 1 } },
            [0, 1, 2, 3, 4, 5, 6].map((i) => [i, `${i}/3`]),
          ],
          random,
        ),
        rule,
        f: 1,
        epsilon: pick([0.5, '4/9'], random),
        validity: pick(['hull', 'box'], random),
      },
      network: { ...drawNetwork(random), loss: 0 },
      faults: drawFaults(lies ? drawPointLiars(random) : {}, random),
    };
  },
  protocol: (random) => ({
    nodes: { count: 2 + random.integer(5), inputs: { uniform: { min: 0, max: 1 } } },
    protocol: {
      ...pick(
        [
          {
            file: './examples/protocol/averaging.mjs',
            settings: { everyMs: 10, rounds: 9, within: 2 },
          },
          { file: './examples/protocol/counter.mjs' },
          {
            file: './examples/protocol/rumor.ts',
            requests: [{ atMs: 20, node: 'n1', name: 'publish', args: 'hello' }],
          },
        ],
        random,
      ),
      f: 1,
      ...some({ forMs: 700 }, random),
    },
    network: drawNetwork(random),
    faults: { ...drawSchedule(random), ...some({ liars: { nodes: 1 } }, random) },
  }),
  clocks: (random) => ({
    nodes: { count: 4 },
    clocks: {
      offsetsMs: pick([{ uniform: { min: -20, max: 20 } }, [0, 1.5, -3, 7]], random),
      f: 1,
      rounds: 4,
    },
    network: {
      delayMs: pick([0, 3, { min: 1, max: 4 }, REGIONAL], random),
      clockDrift: pick([0, 1e-4], random),
    },
    faults: drawFaults({ liars: { nodes: pick([1, ['n2']], random) } }, random),
  }),
};

/** Two regions with a longer delay in one direction than in the other. */
const REGIONAL = { regions: { east: [0, 4], west: [2, 1] }, jitter: 0.5 };

function drawPointLiars(random: Random): object {
  const strategy = pick(['split-brain', 'extreme', 'random', 'silent'], random);
  return { liars: { nodes: pick([1, ['n3']], random), strategy } };
}

/** Chooses at most one faulty node, which is Byzantine, crashes at random, or crashes at a planned point. */
function drawFaults(liars: object, random: Random): object {
  const plan = [{ node: 'n1', afterSends: 1 + random.integer(9) }];
  return pick([liars, liars, { crash: { probability: 0.2 } }, { plan }], random);
}

function drawNetwork(random: Random): object {
  return {
    delayMs: pick([0, 2, { min: 0, max: 9 }, { mean: 3 }, REGIONAL], random),
    loss: pick([0, 0.1], random),
    duplicate: pick([0, 0.2], random),
    reorder: pick([0, 0.2], random),
  };
}

function drawSchedule(random: Random): object {
  const when = { nodes: pick(['one', 'minority', 1], random), atMs: random.integer(400) };
  const entries = [
    { fault: 'crash', ...when },
    { fault: 'restart', ...when, forMs: 300 },
    { fault: 'pause', ...when, forMs: 200 },
    { fault: 'partition', ...when, forMs: 200 },
    { fault: 'loss', ...when, share: 0.5, forMs: 200 },
  ];
  return { schedule: entries.filter(() => random.chance(0.3)) };
}

function some(section: object, random: Random): object {
  return random.chance(0.6) ? section : {};
}
