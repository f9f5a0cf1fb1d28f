/** Generates typical experiments for the protocols in `test/fixtures/random-protocols`, with their bugs on or off. */
import { join } from 'node:path';
import { validate } from '../../../pkg/config/validate.ts';
import { pick, Random } from '../../../pkg/core/random.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const NAMES = ['synod', 'register', 'tally', 'leader', 'primary', 'vouch'] as const;

/** The fields of an experiment file that the oracle in `judge.ts` reads. */
export interface Drawn {
  readonly seed: number;
  readonly protocol: {
    readonly file: string;
    readonly f: number;
    readonly settings: { readonly bug: boolean };
    readonly settleMs?: number;
    readonly answerMs?: number;
  };
  readonly network: { readonly loss?: number };
  readonly faults: {
    readonly schedule?: readonly { readonly fault: string }[];
    readonly plan?: readonly object[];
    readonly crash?: object;
    readonly liars?: { readonly strategy?: string };
    readonly random: Readonly<Record<string, unknown>>;
  };
}

/** Generates a valid experiment. The same seed always gives the same one. */
export function drawProtocolExperiment(seed: number): Drawn {
  const root = Random.fromSeed(seed).fork('random:protocol');
  const name = NAMES[seed % NAMES.length]!;
  for (let attempt = 0; ; attempt++) {
    const drawn = draw(name, seed, root.fork(`${attempt}`));
    if (validate(drawn).experiment !== undefined) return drawn;
    if (attempt === 100) throw new Error(`seed ${seed} draws no valid experiment`);
  }
}

function draw(name: (typeof NAMES)[number], seed: number, random: Random): Drawn {
  const oneOf = <T>(...items: T[]): T => pick(items, random);
  const maybe = <T>(share: number, fields: T): Partial<T> => (random.chance(share) ? fields : {});
  const count = oneOf(3, 3, 5);
  const slowest = oneOf(0, 5, 20, 20, 50);
  const load = {
    rate: oneOf(10, 30, 100),
    forMs: oneOf(200, 1000),
    ...maybe(0.4, { clients: oneOf(1, 3, 5) }),
  };
  const registers = {
    load: { ...load, operations: { read: 1, write: 1 } },
    ...oneOf({}, { answerMs: 1000 + 20 * slowest }, { settleMs: 500 }),
  };
  const own = {
    synod: oneOf({}, { settleMs: 2000 }),
    register: registers,
    primary: registers,
    tally: { load: { ...load, operations: { add: 1 } }, settleMs: oneOf(1000, 2000) },
    leader: { settleMs: 1000 },
    vouch: oneOf({}, { forMs: 400 }),
  }[name];
  // The primary has no failover, so it must not crash permanently.
  const mayCrash = name !== 'primary';
  const counts = Object.assign(
    {},
    ...['restarts', 'partitions', 'pauses', 'splits', 'clockJumps'].map((kind) =>
      maybe(0.4, { [kind]: oneOf(1, 3, 5) }),
    ),
    maybe(0.3, { crashes: 1 }),
  );
  const churn = { churn: { stayMs: oneOf(500, 2000), awayMs: oneOf(50, 200) } };
  const deaths = oneOf<object>(
    { plan: [{ node: 'n2', afterSends: oneOf(3, 10) }] },
    { schedule: [{ fault: 'crash', nodes: ['n3'], atMs: oneOf(5, 150, 3000) }] },
    mayCrash ? { crash: { probability: 0.01 } } : {},
    { schedule: [{ fault: 'restart', nodes: ['n1'], atMs: oneOf(20, 300), forMs: 30 }] },
  );
  const strategy = maybe(0.6, { strategy: oneOf('equivocate', 'alter', 'silent', 'forge') });
  const fields = {
    experiment: 'protocol',
    engine: 'sim',
    seed,
    protocol: {
      file: join(REPO_ROOT, 'test/fixtures/random-protocols', `${name}.mjs`),
      f: (count - 1) / 2,
      settings: { retryMs: 40 + 4 * slowest, bug: random.chance(0.4) },
      ...own,
    },
    nodes: { count },
    network: {
      delayMs: slowest && { min: 1, max: slowest },
      ...maybe(0.25, { loss: 0.05 }),
      ...maybe(0.25, { ordered: true }),
      ...maybe(0.1, { latencyMs: 10 }),
    },
    faults: {
      ...(name === 'vouch' ? { liars: { nodes: 1, ...strategy } } : maybe(0.35, deaths)),
      random: {
        ...oneOf({ all: 5 }, { all: 2 }, counts, counts, churn),
        ...(!mayCrash && { crashes: 0 }),
        ...maybe(0.3, { forMs: 300, lastMs: 200 }),
        // These protocols take their quorums from all of the IDs, so a join can make a response late.
        ...(!('answerMs' in own) &&
          name !== 'vouch' &&
          random.fork('joins').chance(0.2) && { joins: 1 }),
      },
    },
  };
  return fields;
}
