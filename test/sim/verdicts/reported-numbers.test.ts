/** A result must describe its run accurately, and the advice that it gives must work. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { Random, pick } from '../../../pkg/core/random.ts';
import { quickOrLong } from '../../support/effort.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';
import { expectMentions } from '../../support/facts.ts';
import { runSummary } from '../../../pkg/cli/view/summary.ts';

const INPUTS = { uniform: { min: 0, max: 1 } };

function configOf(fields: object, sets: readonly string[] = []) {
  const text = JSON.stringify({ engine: 'sim', ...fields });
  return loadConfig({ file: 'x.yaml', text, overrides: { sets } });
}

function simulate(fields: object, seed = 1, sets: readonly string[] = []) {
  return simulateResult(configOf(fields, sets), seed);
}

function rumorOf(count: number, gossip: object, more: object = {}): object {
  return {
    experiment: 'gossip',
    nodes: { count },
    gossip: { messages: { count: 1 }, ...gossip },
    ...more,
  };
}

describe('the message counts of a simulated run', () => {
  it('match the counts in the full trace, even if nodes crash and restart', async () => {
    let lost = 0;
    for (let seed = 1; seed <= quickOrLong(60, 1000); seed++) {
      const random = Random.fromSeed(seed);
      const kind = pick(
        [
          {
            experiment: 'agreement',
            nodes: { count: 7, inputs: INPUTS },
            agreement: { model: 'async-crash', f: 3 },
          },
          rumorOf(7, {
            mode: pick(['reliable', 'push-pull', 'spec'], random),
            messages: { count: 3 },
          }),
        ],
        random,
      );
      const schedule = [0, 1].map(() => ({
        ...pick([{ fault: 'crash' }, { fault: 'restart', forMs: 1 + random.integer(30) }], random),
        nodes: 'one',
        atMs: random.integer(60),
      }));
      const network = {
        delayMs: { min: 1, max: 20 },
        loss: pick([0, 0.1], random),
        duplicate: pick([0, 0.1], random),
      };
      const { result, records } = await simulate(
        { ...kind, network, faults: { schedule }, trace: { level: 'full' } },
        seed,
      );
      const total = (wanted: string): number =>
        records.reduce(
          (sum, { kind: own, copies = 1 }) => sum + (own === wanted ? Number(copies) : 0),
          0,
        );
      const [sent, dropped, received] = [total('send'), total('drop'), total('receive')];
      expect(result.traffic, `seed ${seed}`).to.include({
        sent: sent + dropped,
        received,
        droppedByFault: dropped,
        lostToCrash: sent - received,
      });
      lost += sent - received;
    }
    expect(lost).to.be.above(100);
  });
});

describe("the advice in a run's result", () => {
  /** Maps each check that can give advice to a generator of random experiments. */
  const CASES: Readonly<Record<string, (random: Random) => object>> = {
    faults: (random) => ({
      ...pick(
        [
          {
            experiment: 'agreement',
            nodes: { count: 5, inputs: INPUTS },
            agreement: { model: 'async-crash', f: 1 },
          },
          rumorOf(12, { mode: pick(['spec', 'push'], random) }),
        ],
        random,
      ),
      network: { delayMs: { min: 1, max: 2 + random.integer(30) } },
      faults: pick(
        [
          { schedule: [{ fault: 'crash', nodes: 'one', atMs: 2000 }] },
          { schedule: [{ fault: 'pause', nodes: 'one', atMs: 3000, forMs: 10 }] },
          { schedule: [{ fault: 'restart', nodes: 'one', atMs: 2000, forMs: 5, after: 'send' }] },
        ],
        random,
      ),
    }),
    termination: (random) => ({
      experiment: 'agreement',
      nodes: { count: 10 + random.integer(15), inputs: INPUTS },
      agreement: {
        model: 'sync-graph',
        f: 0,
        topology: pick(['ring', 'line', 'star'], random),
        weights: pick(['equal', 'metropolis'], random),
        maxRounds: pick([5, 20, 60], random),
      },
    }),
    average: (random) => ({
      experiment: 'gossip',
      nodes: { count: 20, inputs: INPUTS },
      averaging: {},
      network: {
        delayMs: { min: 10, max: pick([100, 300, 1500], random) },
        reorder: pick([0, 0.5], random),
      },
      ...pick([{}, { forMs: 5000 }], random),
    }),
  };

  for (const [check, experimentOf] of Object.entries(CASES)) {
    it(`suggests settings that fix a failed or inconclusive "${check}" check`, async () => {
      let advised = 0;
      for (let seed = 1; seed <= quickOrLong(12, 200); seed++) {
        const experiment = experimentOf(Random.fromSeed(seed));
        const { result } = await simulate(experiment, seed);
        const isOpen = ({ checks }: typeof result): boolean =>
          checks.some(({ name, verdict }) => name === check && verdict !== 'pass');
        if (!isOpen(result)) continue;
        const advice = JSON.stringify([result.checks, Reflect.get(result, 'why')]);
        const sets = Array.from(advice.matchAll(/--set '?([\w.[\]]+=\w+)/g), ([, set = '']) => set);
        expect(sets, `seed ${seed}: ${advice}`).to.not.have.length(0);
        advised += 1;
        const again = await simulate(experiment, seed, sets);
        expect(isOpen(again.result), `seed ${seed} with ${sets.join(' ')}`).to.equal(false);
      }
      expect(advised).to.be.above(3);
    });
  }
});

describe('a rumor that takes more than five seconds to spread', () => {
  for (const level of ['facts', 'sums']) {
    const line = (gossip: object) =>
      simulate(
        rumorOf(
          200,
          { mode: 'spec', fanOut: 4, topology: 'line', ...gossip },
          { network: { delayMs: 40 }, trace: { level } },
        ),
      );

    it(`is simulated until it reaches every node (trace level ${level})`, async () => {
      const { result } = await line({});
      expect(result).to.have.nested.property('measures.rumors.coverage', 1);
      expect(result).not.to.have.nested.property('measures.rumors.truncated');
    });

    it(`is marked as truncated if a time limit ends the run (trace level ${level})`, async () => {
      const { result } = await line({ settleMs: 2000 });
      expect(result).to.have.nested.property('measures.rumors.truncated', true);
      expectMentions(result.summary ?? '', 'still spreading');
    });
  }

  it('is simulated until it reaches every node (reliable gossip)', async () => {
    const { result } = await simulate(
      rumorOf(60, { mode: 'reliable', fanOut: 2 }, { network: { delayMs: 2000 } }),
    );
    expect(result).to.have.nested.property('measures.rumors.coverage', 1);
  });

  it("is distinguished from a rumor that dies out early, which isn't marked as truncated", async () => {
    for (const level of ['facts', 'sums']) {
      for (const gossip of [
        { mode: 'spec', fanOut: 1 },
        { mode: 'push', stop: { coin: 1 } },
      ]) {
        const { result } = await simulate(rumorOf(100, gossip, { forMs: 4000, trace: { level } }));
        expect(result).to.have.nested.property('measures.rumors.all', 0);
        expect(result).not.to.have.nested.property('measures.rumors.truncated');
      }
    }
  });
});

describe('a run with a time limit', () => {
  const pause = { fault: 'pause', nodes: ['n2'], atMs: 0, forMs: 3000 };
  for (const [name, gossip, more] of [
    [
      'a pause delays the rumor',
      { mode: 'pull', topology: 'line' },
      { forMs: 2000, faults: { schedule: [pause] } },
    ],
    [
      'copies of the rumor are still in flight',
      { mode: 'push', roundsMax: 3, settleMs: 650 },
      { network: { delayMs: 1000 } },
    ],
    [
      "reliable gossip hasn't finished",
      { mode: 'reliable', fanOut: 2 },
      { forMs: 150, network: { delayMs: 100 } },
    ],
  ] as const) {
    it(`is marked as truncated if ${name}`, async () => {
      const { result } = await simulate(rumorOf(30, gossip, more));
      expect(result).to.have.nested.property('measures.rumors.truncated', true);
    });
  }

  it('runs the same number of rounds, whether the trace level is "facts" or "sums"', async () => {
    for (const level of ['facts', 'sums']) {
      const { result } = await simulate(
        rumorOf(200, { mode: 'push' }, { forMs: 300, trace: { level } }),
      );
      expect(result, level).to.have.nested.property('measures.rumors.rounds', 2);
      // The origin and at most three others know the rumor after two rounds.
      expect(result, level).to.have.nested.property('measures.rumors.coverage').at.most(0.0201);
    }
  });
});

describe('the theoretical prediction for a rumor', () => {
  for (const [name, gossip, more] of [
    ['roundsMax ends spreading early', { mode: 'push', stop: { counter: 3 }, roundsMax: 4 }, {}],
    [
      'feedback arrives in a later round',
      { mode: 'push', stop: { counter: 1 } },
      { network: { delayMs: 80 } },
    ],
    [
      'nodes stop pulling between rumors',
      { mode: 'push-pull', messages: { count: 3, perSecond: 0.2 } },
      {},
    ],
  ] as const) {
    it(`is omitted if ${name}`, async () => {
      const usual = { ...gossip, roundsMax: undefined, messages: { count: 1 } };
      const [run, control] = [
        await simulate(rumorOf(50, gossip, more)),
        await simulate(rumorOf(50, usual)),
      ];
      expect(run.result).to.have.nested.property('measures.rumors.theory', null);
      expect(control.result).to.have.nested.property('measures.rumors.theory.kind');
    });
  }
});

describe('averaging with overlapping exchanges', () => {
  it('gets the verdict "unknown" instead of "fail" if two nodes swap their values', async () => {
    const fields = { experiment: 'gossip', nodes: { inputs: [0, 1] }, averaging: {} };
    const { result } = await simulate({ ...fields, network: { delayMs: 24 } });
    expect(result.verdict).to.equal('unknown');
  });

  it('stops and suggests a larger averaging.cycleMs when the values diverge on a ring', async () => {
    const { result } = await simulate({
      experiment: 'gossip',
      nodes: { count: 20, inputs: INPUTS },
      averaging: { topology: 'ring' },
      network: { delayMs: 400 },
    });
    expectMentions(JSON.stringify(result.checks), 'averaging.cycleMs=1600');
  });
});

describe('a Byzantine node on a graph', () => {
  const circle = { kind: 'chord', offsets: [1, 2, 3, 4, 5] };

  for (const strategy of ['split-brain', 'equivocate', 'fringe']) {
    it(`applies the "${strategy}" strategy even if its receivers never send it messages`, async () => {
      const { result } = await simulate({
        experiment: 'agreement',
        nodes: { count: 12, inputs: INPUTS },
        agreement: { model: 'sync-graph', f: 1, topology: circle },
        faults: { liars: { nodes: 1, strategy } },
      });
      expect(result.verdict).to.equal('pass');
      expect(result.exercised?.faults.lie?.effective).to.equal(1);
    });
  }

  it('sends the lowest and highest inputs in the cluster, not just among its neighbors, under "split-brain"', async () => {
    const { records } = await simulate({
      experiment: 'agreement',
      nodes: { inputs: [4, 5, 6, 0, 10, 9, 5] },
      agreement: { model: 'sync-graph', f: 1, topology: { kind: 'core', size: 3 } },
      faults: { liars: { nodes: ['n7'], strategy: 'split-brain' } },
      trace: { level: 'full' },
    });
    const lies = records.filter(({ node, kind }) => node === 'n7' && kind === 'send');
    expect(new Set(lies.map(({ body }) => Reflect.get(Object(body), 'value')))).to.deep.equal(
      new Set([0, 10]),
    );
  });
});

describe('the summary of a run', () => {
  it('names the failed check even if the nodes agreed', async () => {
    const { result } = await simulate(
      {
        experiment: 'agreement',
        nodes: { inputs: [0, 1, 2, 3, 4] },
        agreement: { model: 'sync-byzantine', f: 1 },
        faults: { allowOverBudget: true, liars: { nodes: 2, strategy: 'random' } },
      },
      2,
    );
    expectMentions(result.summary ?? '', 'validity');
  });

  it('reports an unknown verdict if no node survives', async () => {
    const faults = { schedule: [{ fault: 'crash', nodes: 'all', atMs: 1 }] };
    for (const level of ['facts', 'sums']) {
      const more = { faults, network: { delayMs: 10 }, trace: { level } };
      const { result } = await simulate(rumorOf(20, { mode: 'push' }, more));
      expect(result.verdict, level).to.equal('unknown');
      expectMentions(result.summary ?? '', 'No node survived');
    }
  });

  it('names live nodes that are still considered dead after a long partition', async () => {
    const { result } = await simulate({
      experiment: 'gossip',
      nodes: { count: 4 },
      membership: {},
      master: { runMs: 900_000 },
      faults: {
        schedule: [{ fault: 'partition', nodes: ['n1', 'n2'], atMs: 1000, forMs: 660_000 }],
      },
    });
    const failed = result.checks.find(({ verdict }) => verdict === 'fail');
    expect(failed?.name).to.equal('reunion');
    expectMentions(failed?.detail ?? '', 'n1', 'n3', 600_000);
    expectMentions(result.summary ?? '', 'live nodes were still considered dead');
  });

  it('says that no random faults were chosen if and only if the seed chose none', async () => {
    const outcomes = new Set<boolean>();
    for (let seed = 1; seed <= 60; seed++) {
      const faults = { random: { all: 1 } };
      const experiment = rumorOf(5, { mode: 'push' }, { faults });
      const { result } = await simulate(experiment, seed);
      const isEmpty = Object.keys(result.exercised?.faults ?? {}).length === 0;
      const summary = runSummary(result, 'run', {
        colour: false,
        columns: undefined,
        config: configOf(experiment),
      });
      expect(summary.includes("didn't choose any"), `seed ${seed}`).to.equal(isEmpty);
      outcomes.add(isEmpty);
    }
    expect(outcomes.size).to.equal(2);
  });
});
