/**
 * Settings needed to reproduce published experiments: fixed-length runs, time-varying graphs, and derived values such
 * as `f: max`.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { configOf } from '../../../pkg/config/load.ts';
import type { AgreementResult } from '../../../pkg/kinds/agreement/result.ts';
import type { GossipResult } from '../../../pkg/kinds/gossip/result-format.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { withoutOmittedSettings } from '../../../pkg/experiment/omitted-settings.ts';

const UNIFORM = { uniform: { min: 0, max: 1 } };
const load = (sections: object) =>
  configOf(
    {
      experiment: 'agreement',
      engine: 'sim',
      nodes: { inputs: [0, 10, 20, 30, 40, 50, 60, 70] },
      ...sections,
    },
    { folder: '.' },
  );
const agree = async (sections: object) =>
  (await simulateResult(load(sections), 1)).result as AgreementResult;
const gossip = async (sections: object, seed = 1) =>
  (
    await simulateResult(
      load({ experiment: 'gossip', nodes: { count: 16, inputs: UNIFORM }, ...sections }),
      seed,
    )
  ).result as GossipResult;
const chords = (...lists: readonly number[][]) =>
  lists.map((offsets) => ({ kind: 'chord', offsets }));
const changing = (sequence: readonly unknown[], more = {}) => ({
  agreement: { model: 'sync-graph', f: 0, topology: { sequence }, ...more },
});

describe('agreement on a time-varying graph', () => {
  it('reaches the exact mean in three rounds with chord offsets 1, 2, and 4, and no round times out', async () => {
    const { verdict, rounds, nodes, timing } = await agree(changing(chords([1], [2], [4])));
    expect(verdict).to.equal('pass');
    expect(rounds.slice(1, 4).map(({ spread }) => spread)).to.deep.equal([60, 40, 0]);
    expect(nodes[0]!.decision).to.equal(35);
    expect(timing.runMs).to.be.below(1000);
  });

  for (const weights of ['equal', 'metropolis']) {
    it(`takes 33 rounds with ${weights} weights when it alternates between a ring's odd and even edges`, async () => {
      const matchings = [0, 1].map((shift) =>
        [1, 3, 5, 7].map((i) => `n${i + shift} <> n${((i + shift) % 8) + 1}`),
      );
      expect(await agree(changing(matchings, { weights }))).to.include({
        verdict: 'pass',
        roundsToAgreement: 33,
      });
    });
  }

  for (const strategy of ['split-brain', 'extreme', 'premature-halt', 'silent']) {
    it(`tolerates the ${strategy} strategy if at least one graph in the sequence is robust enough`, async () => {
      const result = await agree({
        ...changing(chords([1, 2, 3, 4, 5], [7]), { f: 1 }),
        faults: { liars: { nodes: 1, strategy } },
      });
      expect(result.verdict, result.summary).to.equal('pass');
      if (strategy === 'split-brain') expect(result.timing.runMs).to.be.below(1000);
    });
  }

  it("is rejected if convergence isn't proven", () => {
    expect(() => load(changing(chords([2], [4])))).to.throw('outsideModel');
    expect(() => load(changing(chords([1, 2], [3, 4]), { f: 1 }))).to.throw('outsideModel');
    expect(() => load(changing(['complete', 'ring'], { f: 1, rule: 'iabc' }))).to.throw('w-msr');
  });
});

describe('a run of fixed length', () => {
  for (const [model, after] of [
    ['async-crash', 1],
    ['sync-byzantine', 300],
    ['async-witness', 2],
  ] as const) {
    it(`stops after round ${after} in ${model}, and skips the epsilon-agreement check`, async () => {
      const { verdict, nodes, summary, checks } = await agree({
        agreement: { model, f: 2, stop: { after } },
        network: { delayMs: { min: 1, max: 300 } },
      });
      expect(verdict).to.equal('pass');
      expect(new Set(nodes.map(({ round }) => round))).to.deep.equal(new Set([after]));
      expect(summary).to.not.include('agree');
      expect(checks.find(({ name }) => name === 'epsilon-agreement')).to.include({ skipped: true });
    });
  }

  for (const level of ['facts', 'sums'])
    for (const topology of [null, 'hypercube'])
      for (const after of [2, 1500]) {
        it(`lasts exactly ${after} cycles with ${topology ?? 'no'} topology (trace.level=${level})`, async () => {
          const { verdict, traffic } = await gossip({
            trace: { level },
            averaging: { protocol: 'push-sum', topology, stop: { after } },
          });
          expect([verdict, traffic.sent]).to.deep.equal(['pass', 16 * after]);
        });
      }
});

describe('the setting "f: max"', () => {
  for (const [agreement, f] of [
    [{ model: 'sync-crash' }, 7],
    [{ model: 'async-crash' }, 3],
    [{ model: 'async-crash', stop: 'local' }, 2],
    [{ model: 'async-byzantine' }, 1],
    [{ model: 'sync-graph', topology: 'ring' }, 0],
    [{ model: 'sync-graph', topology: { kind: 'core', size: 3 } }, 1],
  ] as const) {
    it(`resolves to ${f} for 8 nodes with ${JSON.stringify(agreement)}`, () => {
      expect(load({ agreement: { ...agreement, f: 'max' } })).to.deep.equal(
        load({ agreement: { ...agreement, f } }),
      );
    });
  }

  it('is rejected if each run generates a different random graph', () => {
    const topology = { kind: 'erdos-renyi', probability: 0.9, seed: 'run' };
    expect(() => load({ agreement: { model: 'sync-graph', f: 'max', topology } })).to.throw(
      'fixed seed',
    );
  });
});

describe('a fault that targets zero nodes', () => {
  const none = { fault: 'crash', nodes: 0, atMs: 0 };

  it('is equivalent to omitting the fault', () => {
    expect(
      withoutOmittedSettings(
        load({ agreement: { f: 1 }, faults: { liars: { nodes: 0 }, schedule: [none] } }),
      ),
    ).to.deep.equal(withoutOmittedSettings(load({ agreement: { f: 1 } })));
  });

  it("doesn't shift the index reported in an error about a later schedule entry", () => {
    expect(() =>
      load({ agreement: { f: 1 }, faults: { schedule: [none, { ...none, nodes: ['n99'] }] } }),
    ).to.throw('schedule[1]');
  });
});

describe('a random graph with "connected: true"', () => {
  it('has one component for every seed', async () => {
    for (let seed = 1; seed <= 10; seed++) {
      const { measures } = await gossip(
        { averaging: { topology: { kind: 'geometric', radius: 0.3, connected: true } } },
        seed,
      );
      expect(measures.averaging!.graph!.parts).to.equal(1);
    }
  });

  it("is rejected if it's too sparse to be connected", () => {
    expect(() =>
      load(changing([{ kind: 'erdos-renyi', probability: 0.001, connected: true }])),
    ).to.throw('denser');
  });
});

describe('gossip.peersPerRound', () => {
  for (const level of ['facts', 'sums'])
    for (const mode of ['push', 'pull']) {
      it(`floods a grid in as many rounds as the grid's diameter when set to 4 (${mode}, trace.level=${level})`, async () => {
        const { measures, verdict } = await gossip({
          trace: { level },
          gossip: { mode, peersPerRound: 4, topology: 'grid', messages: { count: 1 } },
        });
        expect(verdict).to.equal('pass');
        expect(measures.rumors).to.include({ rounds: 6, meanDeliveryRound: 3.2, theory: null });
      });
    }
});

describe('per-link delays', () => {
  const folder = temporaryFolders();

  function withDelays(text: string, agreement: object) {
    const file = join(folder(), 'pings.csv');
    writeFileSync(file, text);
    return load({
      nodes: { ids: ['a', 'b', 'c'], inputs: [1, 2, 3] },
      agreement,
      network: { delayMs: { regions: file } },
    }).network.delayMs;
  }

  for (const text of [
    'from,to,ms\na,b,40\nb,a,42\nb,c,7.5\n',
    'ms,to,from,note\n40,b,a,x\n42,a,b,x\n7.5,c,b,x\n',
    'a b 40\nb a 42\nb c 7.5\n',
    'von;nach;ms\na;b;40\nb;a;42\nb;c;7,5\n',
  ]) {
    it(`are required only for the topology's edges when read from ${JSON.stringify(text)}`, () => {
      expect(withDelays(text, { model: 'sync-graph', f: 0, topology: 'line' })).to.deep.include({
        regions: { a: [0, 40, null], b: [42, 0, 7.5], c: [null, 7.5, 0] },
      });
      expect(() => withDelays(text, { f: 0 })).to.throw('no delay from a to c');
    });
  }

  it("are rejected if they aren't in milliseconds", () => {
    expect(() => withDelays('from,to,seconds\na,b,1\n', { f: 0 })).to.throw('milliseconds');
  });
});
