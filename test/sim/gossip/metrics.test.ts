/** Each metric has a single definition, so equivalent configurations of an experiment must give the same numbers. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { everyNth, longIf } from '../../support/effort.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const N = 30;
const SUMS = { trace: { level: 'sums' } };

async function simulate(fields: object, seed = 1) {
  const experiment = structuredClone({ experiment: 'gossip', nodes: { count: N }, ...fields });
  return run<'gossip'>(experiment as never, { engine: 'sim', seed });
}

async function rumorsOf(gossip: object, more: object = {}, seed = 1) {
  const { measures } = await simulate(
    { gossip: { messages: { count: 1 }, ...gossip }, ...more },
    seed,
  );
  return measures.rumors!;
}

const SEEDS = Array.from({ length: 20 }, (_, i) => i + 1);

const sum = (values: readonly number[]) => values.reduce((a, b) => a + b, 0);

/** Requires two means to be within four standard errors of each other. */
function expectSameMean(first: readonly number[], second: readonly number[], name: string) {
  const [a, b] = [first, second].map((values) => {
    const mean = sum(values) / values.length;
    const variance = sum(values.map((value) => (value - mean) ** 2)) / (values.length - 1);
    return { mean, error: variance / values.length };
  });
  expect(a!.mean, name).to.be.closeTo(b!.mean, 4 * Math.sqrt(a!.error + b!.error) + 1e-9);
}

/** Equivalent ways to configure or record a run. Each entry is a pair of `gossip` settings and top-level settings. */
const DESCRIPTIONS: Readonly<Record<string, readonly [object, object]>> = {
  'no topology': [{}, {}],
  'a complete graph': [{ topology: 'complete' }, {}],
  'totals only': [{}, SUMS],
  'totals on a complete graph': [{ topology: 'complete' }, SUMS],
  'a longer run': [{}, { forMs: 20_000 }],
};

describe('the total cost of a rumor', () => {
  for (const [name, [gossip, more]] of Object.entries(DESCRIPTIONS)) {
    it(`is k copies per node when nodes stop after k sends, with ${name}`, async () => {
      const stop = { counter: 20, feedback: false };
      const rumors = await rumorsOf({ mode: 'push', stop, ...gossip }, more);
      expect(rumors.payloadsPerDelivery).to.be.closeTo((20 * N) / (N - 1), 1e-9);
      expect(rumors.payloadsUntilAllKnew).to.be.within(1, 10);
    });

    it(`is roundsMax copies per node when there's no stop rule, with ${name}`, async () => {
      const rumors = await rumorsOf({ mode: 'push', roundsMax: 25, ...gossip }, more);
      expect(rumors.payloadsPerDelivery).to.be.closeTo((25 * N) / (N - 1), 1e-9);
    });
  }

  for (const more of [{}, SUMS]) {
    const level = more === SUMS ? 'totals' : 'per-node events';

    it(`is null if nodes are still sending when the run ends (recording ${level})`, async () => {
      for (const rumors of [
        await rumorsOf({ mode: 'push', topology: 'complete' }, more),
        await rumorsOf({ mode: 'push' }, { forMs: 2000, ...more }),
      ]) {
        expect(rumors).to.include({ coverage: 1, payloadsPerDelivery: null, stillSending: true });
        expect(rumors.payloadsUntilAllKnew).to.be.within(1, 10);
        expect(rumors).not.to.have.property('truncated');
      }
    });

    it(`includes copies that a custom protocol sends after every node has the rumor (recording ${level})`, async () => {
      // Each node sends the rumor to its successor right away, and again after the rumor has gone around the ring.
      const mode = {
        file: join(REPO_ROOT, 'test/fixtures/gossip-mode/twice.mjs'),
        settings: { againMs: 900 },
      };
      const { payloadsPerDelivery, coverage } = await rumorsOf({ mode }, more);
      expect(coverage).to.equal(1);
      expect(payloadsPerDelivery).to.be.closeTo((2 * N) / (N - 1), 1e-9);
    });
  }

  it("doesn't depend on when other rumors start", async () => {
    for (const perSecond of [1, 20]) {
      const rumors = await rumorsOf({ mode: 'push', messages: { count: 6, perSecond } });
      expect(rumors.payloadsPerDelivery).to.be.closeTo((30 * N) / (N - 1), 1e-9);
    }
  });
});

describe('equivalent rumor experiments', () => {
  const METRICS = ['coverage', 'rounds', 'payloadsPerDelivery', 'payloadsUntilAllKnew'] as const;

  for (const [row, mode] of ['push', 'pull', 'push-pull'].entries()) {
    for (const [column, stop] of ['never', { counter: 2 }, { coin: 3 }, { heard: 4 }].entries()) {
      everyNth(10, 4 * row + column)(
        `have the same mean metrics: ${mode}, ${JSON.stringify(stop)}`,
        async () => {
          const samples = [];
          for (const [name, [gossip, more]] of Object.entries(DESCRIPTIONS)) {
            const runs = [];
            for (const seed of SEEDS)
              runs.push(await rumorsOf({ mode, stop, roundsMax: 30, ...gossip }, more, seed));
            samples.push({ name, runs });
          }
          for (const metric of stop === 'never' ? METRICS : METRICS.slice(0, 3)) {
            const [first, ...others] = samples.map(({ name, runs }) => {
              const values = runs.map((rumors) => rumors[metric]);
              expect(values, `${metric} with ${name}`).to.satisfy((all: unknown[]) =>
                all.every(Number.isFinite),
              );
              return { name, values: values.map(Number) };
            });
            for (const { name, values } of others)
              expectSameMean(values, first!.values, `${metric} with ${name}`);
          }
        },
      );
    }

    longIf(mode !== 'push')(
      `have exactly the same metrics when they differ only in duration: ${mode}`,
      async () => {
        for (const roundsMax of [30, 1000]) {
          for (const seed of SEEDS.slice(0, 10)) {
            const gossip = { mode, roundsMax };
            const short = await rumorsOf(gossip, {}, seed);
            const long = await rumorsOf(gossip, { forMs: 9000 }, seed);
            for (const metric of METRICS)
              expect(short[metric], `${metric}, seed ${seed}`).to.equal(long[metric]);
          }
        }
      },
    );

    longIf(mode !== 'push')(
      `have the same cost per rumor with one rumor as with several: ${mode}`,
      async () => {
        const [alone, among] = [[] as number[], [] as number[]];
        for (const seed of SEEDS) {
          alone.push((await rumorsOf({ mode }, {}, seed)).payloadsUntilAllKnew ?? NaN);
          const messages = { count: 3, perSecond: 2 };
          among.push((await rumorsOf({ mode, messages }, {}, seed)).payloadsUntilAllKnew ?? NaN);
        }
        expectSameMean(among, alone, 'copies until everyone knew');
      },
    );
  }
});

describe('a rumor that stops spreading early', () => {
  for (const more of [{}, SUMS]) {
    it(`is reported as truncated by gossip.roundsMax when it hits that limit${more === SUMS ? ', with totals' : ''}`, async () => {
      const gossip = { mode: 'pull', roundsMax: 3, messages: { count: 1 } };
      const { measures, summary, checks } = await simulate({ gossip, ...more });
      expect(measures.rumors).to.include({ truncated: true, truncatedBy: 'gossip.roundsMax' });
      expect(JSON.stringify([summary, checks])).to.include('gossip.roundsMax');
    });
  }

  it("isn't reported as truncated if the stop rule ended it", async () => {
    const rumors = await rumorsOf({ mode: 'push', stop: { counter: 1 } });
    expect(rumors.coverage).to.be.below(1);
    expect(rumors).not.to.have.property('truncated');
  });
});

const crash = (nodes: unknown) => ({
  faults: { schedule: [{ fault: 'crash', nodes, atMs: 0 }] },
});

describe('a rumor whose origin is unavailable', () => {
  for (const more of [{}, SUMS]) {
    it(`starts at another node if the origin has crashed${more === SUMS ? ', with totals' : ''}`, async () => {
      for (const seed of SEEDS.slice(0, 10)) {
        const rumors = await rumorsOf({ mode: 'push' }, { ...crash(N / 2), ...more }, seed);
        expect(rumors).to.include({ rumors: 1, coverage: 1 });
      }
    });
  }

  it('has null coverage if the origin is paused and never publishes it', async () => {
    const faults = { schedule: [{ fault: 'pause', nodes: ['n1'], atMs: 0 }] };
    const gossip = { mode: 'push', messages: { count: 1 } };
    const rumors = await rumorsOf(gossip, { faults, forMs: 1000 });
    expect(rumors).to.include({ rumors: 0, coverage: null, all: null });
  });
});

describe('a run with crashes', () => {
  for (const more of [{}, SUMS]) {
    const level = more === SUMS ? 'totals' : 'per-node events';

    it(`counts the rumor copies that nodes sent before they crashed (recording ${level})`, async () => {
      const faults = { schedule: [{ fault: 'crash', nodes: 5, atMs: 2500 }] };
      const { payloadsUntilAllKnew } = await rumorsOf({ mode: 'push' }, more);
      const crashed = await rumorsOf({ mode: 'push' }, { faults, ...more });
      expect(crashed.payloadsUntilAllKnew).to.be.above(1).and.equal(payloadsUntilAllKnew);
    });

    it(`reports a null round count if the rumor never left its origin (recording ${level})`, async () => {
      const faults = { schedule: [{ fault: 'crash', nodes: N / 2, atMs: 50 }] };
      const runs = [];
      for (const seed of SEEDS)
        runs.push(await rumorsOf({ mode: 'push' }, { faults, ...more }, seed));
      expect(runs.map(({ rounds }) => rounds))
        .to.include(null)
        .and.not.include(0);
    });
  }

  it('waits for a restarted node to get a rumor that is still spreading', async () => {
    const faults = { schedule: [{ fault: 'restart', nodes: ['n2'], atMs: 0, forMs: 2500 }] };
    const [waiting, endless] = [
      await rumorsOf({ mode: 'push', roundsMax: 100 }, { faults }),
      await rumorsOf({ mode: 'push', roundsMax: 101 }, { faults }),
    ];
    expect(endless).to.include({ coverage: 1, rounds: waiting.rounds });
  });
});

describe('averaging metrics', () => {
  const nodes = { count: N, inputs: { uniform: { min: 0, max: 100 } } };

  it('measure the error against the mean of the inputs', async () => {
    const result = await simulate({ nodes, averaging: {}, network: { loss: 0.2 } });
    const mean = sum(result.nodes.map(({ input }) => input!)) / N;
    const error = Math.max(...result.nodes.map(({ average }) => Math.abs(average! - mean)));
    expect(result.measures.averaging!.error).to.be.closeTo(error, 1e-9);
    expect(error).to.be.above(10 * result.measures.averaging!.distance);
  });

  it('report about the same number of cycles to converge for equivalent configurations', async () => {
    const samples = [];
    for (const [averaging, more] of Object.values(DESCRIPTIONS)) {
      const cycles = [];
      for (const seed of SEEDS) {
        const fields = {
          nodes,
          averaging: { protocol: 'push-sum', cycles: 60, ...averaging },
          ...more,
        };
        cycles.push((await simulate(fields, seed)).measures.averaging!.nearAfter ?? NaN);
      }
      samples.push(cycles);
    }
    for (const [i, cycles] of samples.entries())
      expectSameMean(cycles, samples[0]!, Object.keys(DESCRIPTIONS)[i]!);
  });
});
