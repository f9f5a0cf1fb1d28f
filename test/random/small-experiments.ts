/** Generates small experiments of every kind, with overlapping faults and with settings that make some of them fail. */
import { pick, Random } from '../../pkg/core/random.ts';
import { validate } from '../../pkg/config/validate.ts';
import { REPO_ROOT } from '../support/repository.ts';

export interface Entry {
  fault: string;
  nodes?: string[];
  atMs: number;
  forMs?: number;
  share?: number;
  ms?: number;
  edges?: number;
}

/** The fields of an experiment file that the metamorphic relations read or change. */
export interface Fields {
  experiment: string;
  seed?: number;
  nodes: { id: string; input?: number }[] | { count: number };
  faults: { schedule?: Entry[]; [field: string]: unknown };
  agreement?: { model: string; epsilon: number; [field: string]: unknown };
  vectors?: { inputs: number[][]; epsilon: number; [field: string]: unknown };
  protocol?: { answerMs?: number; [field: string]: unknown };
  clocks?: { offsetsMs: number[]; [field: string]: unknown };
  gossip?: { topology?: string; [field: string]: unknown };
  averaging?: { topology?: string; [field: string]: unknown };
  [field: string]: unknown;
}

const GRAPHS = ['line', 'ring', 'star', 'grid', 'complete'];
const MODELS = [
  'sync-crash',
  'async-crash',
  'async-crash',
  'async-crash',
  'sync-byzantine',
  'async-byzantine',
  'sync-omission',
  'async-witness',
  'sync-gradecast',
  'sync-fca',
  'async-binary',
  'async-delphi',
];
const ALL_FAULTS = ['crash', 'restart', 'pause', 'burn', 'partition', 'loss', 'delay', 'cut'];

export class Draw {
  readonly random: Random;

  constructor(random: Random) {
    this.random = random;
  }

  int(low: number, high: number): number {
    return low + this.random.integer(high - low + 1);
  }

  oneOf<T>(...items: T[]): T {
    return pick(items, this.random);
  }

  some<T extends object>(share: number, fields: T): Partial<T> {
    return this.random.chance(share) ? fields : {};
  }

  value(): number {
    return this.int(0, 64) / 64;
  }

  nodes(length: number, input?: () => number): Fields['nodes'] {
    return Array.from({ length }, (_, i) => ({
      id: `n${i + 1}`,
      ...(input && { input: input() }),
    }));
  }

  /** Generates up to three faults of the given kinds. Faults that target a node use one of the last two nodes. */
  schedule(n: number, kinds: readonly string[], ms: number): Entry[] {
    return Array.from({ length: this.int(0, 3) }, () => {
      const fault = this.oneOf(...kinds);
      const ends = fault === 'restart' || (fault !== 'crash' && this.random.chance(0.75));
      return {
        fault,
        ...(fault === 'cut'
          ? { edges: this.oneOf(0.3, 1) }
          : { nodes: [`n${n - this.int(0, 1)}`] }),
        atMs: this.int(0, ms),
        ...(ends && { forMs: this.int(ms / 4, 2 * ms) }),
        ...(fault === 'loss' && { share: this.oneOf(0.2, 0.9) }),
        ...(fault === 'delay' && { ms: this.oneOf(20, 2000) }),
      };
    });
  }

  crashesOrLiar(): Fields['faults'] {
    return this.oneOf<Fields['faults']>(
      {},
      { crash: { probability: 0.1 } },
      { liars: { nodes: 1 } },
    );
  }
}

const DRAWS = {
  agreement(d: Draw): Fields {
    const model = d.oneOf(...MODELS);
    const n = model === 'async-byzantine' ? d.int(6, 8) : d.int(4, 7);
    const isCrash = model.endsWith('crash');
    const strategy =
      model === 'sync-omission' ? 'omit' : d.oneOf('split-brain', 'silent', 'mimic', 'fringe');
    const crashes =
      model === 'async-crash' && d.random.chance(0.7)
        ? { schedule: d.schedule(n, ['crash', 'restart', 'pause', 'partition', 'loss'], 40) }
        : { crash: { probability: d.oneOf(0.02, 0.2) } };
    return {
      experiment: 'agreement',
      nodes: d.nodes(n, () => (model === 'async-binary' ? d.int(0, 1) : d.value())),
      agreement: {
        model,
        f: isCrash && n === 7 ? 2 : 1,
        epsilon: d.oneOf(1 / 16, 1 / 1024),
        stop: d.oneOf('master', 'rounds', 'local'),
        ...(isCrash && { rule: d.oneOf('mean', 'midpoint', 'select') }),
        ...d.some(model === 'sync-fca' ? 1 : 0.3, { arithmetic: 'rational' }),
        ...d.some(0.15, { maxRounds: 3 }),
        ...(model === 'async-delphi' && { delphi: { rho0: 0.25, delta: 1 }, epsilon: 0.25 }),
      },
      network: { delayMs: { min: 1, max: 20 }, ...d.some(0.2, { duplicate: 0.2 }) },
      master: { runMs: 20_000 },
      faults: isCrash ? crashes : d.some(0.8, { liars: { nodes: [`n${n}`], strategy } }),
    };
  },
  vectors(d: Draw): Fields {
    const count = d.int(5, 7);
    const rule = d.oneOf('mid-extremes', 'coordinate-wise', 'trimmed-midpoint', 'safe-area');
    const isBox = rule === 'coordinate-wise' || rule === 'trimmed-midpoint';
    const inputs = Array.from({ length: count }, () => [d.value(), d.value()]);
    return {
      experiment: 'vectors',
      nodes: { count },
      vectors: { inputs, rule, f: 1, epsilon: 1 / 8, ...(isBox && { validity: 'box' }) },
      network: { delayMs: { min: 1, max: 20 } },
      faults: d.crashesOrLiar(),
    };
  },
  clocks(d: Draw): Fields {
    const count = d.int(4, 7);
    return {
      experiment: 'clocks',
      nodes: { count },
      clocks: {
        offsetsMs: Array.from({ length: count }, () => d.int(0, 64)),
        f: 1,
        rounds: d.int(1, 6),
      },
      network: { delayMs: { min: 1, max: d.int(2, 9) }, clockDrift: d.oneOf(0, 0.0001) },
      faults: d.crashesOrLiar(),
    };
  },
  broadcast(d: Draw): Fields {
    const n = d.int(3, 6);
    const variant = d.oneOf('direct', 'batched', 'star', 'tree', 'topology', 'flood');
    return {
      experiment: 'broadcast',
      nodes: d.nodes(n),
      broadcast: { variant, rate: 10, loadMs: 1500, recoveryMs: d.oneOf(2000, 10_000) },
      network: { delayMs: { min: 20, max: 40 } },
      faults: { schedule: d.schedule(n, ALL_FAULTS, 1000) },
    };
  },
  rumors(d: Draw): Fields {
    const n = d.int(4, 12);
    const mode = d.oneOf('reliable', 'reliable', 'spec', 'push', 'pull', 'push-pull');
    const messages = { count: d.int(1, 4), from: [d.oneOf('n1', `n${n}`)] };
    return {
      experiment: 'gossip',
      nodes: d.nodes(n),
      gossip: { mode, messages, ...d.some(0.3, { fanOut: 2 }) },
      forMs: d.oneOf(6000, 15_000),
      network: { delayMs: { min: 1, max: 10 }, ...d.some(0.3, { loss: 0.2 }) },
      faults: { schedule: d.schedule(n, ALL_FAULTS, 200) },
    };
  },
  graph(d: Draw): Fields {
    const n = d.int(4, 16);
    const [mode, topology] = [d.oneOf('push', 'pull', 'push-pull', 'spec'), d.oneOf(...GRAPHS)];
    return {
      experiment: 'gossip',
      nodes: d.nodes(n),
      gossip: {
        mode,
        topology,
        messages: { count: d.int(1, 2) },
        ...d.some(0.3, { stop: { heard: 3 } }),
      },
      faults: { schedule: d.schedule(n, ['crash', 'crash', 'pause', 'partition', 'cut'], 400) },
    };
  },
  averaging(d: Draw): Fields {
    const n = d.int(4, 9);
    const onGraph = { topology: d.oneOf(...GRAPHS), cycles: 200, tolerance: 0.01 };
    return {
      experiment: 'gossip',
      nodes: d.nodes(n, () => 100 * d.value()),
      averaging: {
        protocol: d.oneOf('push-sum', 'push-pull', 'pairwise'),
        ...d.oneOf<object>({ cycles: 3 }, { cycles: 30 }, onGraph),
      },
      network: d.some(0.2, { loss: 0.1 }),
      faults: { schedule: d.schedule(n, ['crash', 'pause', 'partition'], 400) },
    };
  },
  membership(d: Draw): Fields {
    const n = d.int(4, 6);
    return {
      experiment: 'gossip',
      nodes: d.nodes(n),
      membership: d.oneOf<object>(
        {},
        {},
        { detectMs: 800 },
        { suspicionMs: 100, probeMs: 100, timeoutMs: 40 },
      ),
      forMs: 16_000,
      faults: { schedule: d.schedule(n, ALL_FAULTS, 3000) },
    };
  },
  protocol(d: Draw): Fields {
    const n = d.int(3, 5);
    const common = {
      experiment: 'protocol',
      network: { delayMs: { min: 1, max: d.oneOf(5, 40) }, ordered: true },
    };
    const folder = `${REPO_ROOT}/examples/protocol`;
    if (d.random.chance(0.3)) {
      const protocol = { file: `${folder}/start.mjs`, f: 1, settings: { rounds: 4, within: 0.3 } };
      return {
        ...common,
        protocol,
        nodes: d.nodes(n, () => d.value()),
        faults: { crash: { probability: 0.03 } },
      };
    }
    const load = { rate: 20, forMs: 400, operations: { read: 1, write: 1 } };
    return {
      ...common,
      protocol: { file: `${folder}/store.mjs`, f: 1, load, ...d.some(0.7, { answerMs: 60 }) },
      nodes: d.nodes(n),
      faults: { schedule: d.schedule(n, ['crash', 'restart', 'pause', 'partition', 'delay'], 200) },
    };
  },
};

export type SmallKind = keyof typeof DRAWS;
export const SMALL_KINDS = Object.keys(DRAWS) as SmallKind[];

/** Generates a valid experiment. The same kind and seed always give the same one. */
export function drawSmallExperiment(kind: SmallKind, seed: number): Fields {
  const draw = new Draw(Random.fromSeed(seed).fork(`small:${kind}`));
  for (let attempt = 0; attempt < 200; attempt++) {
    const fields = { ...DRAWS[kind](draw), engine: 'sim', seed, trace: { level: 'full' } };
    if (validate(fields).problems.length === 0) return fields;
  }
  throw new Error(`seed ${seed} draws no valid experiment of ${kind}`);
}
