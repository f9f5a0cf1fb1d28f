/**
 * Mixing weights, f-local Byzantine faults, and custom rules on graphs. The expected numbers were computed with NumPy.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { AgreementHistory } from '../../../pkg/kinds/agreement/checks/history.ts';
import { roundsToAgreement } from '../../../pkg/kinds/agreement/checks/rounds-table.ts';
import { differenceOf } from '../../../pkg/lab/shards/same-experiment.ts';
import { measure, simRunner } from '../../../pkg/lab/search/trial.ts';
import { agreementConfig } from '../../support/experiments/config.ts';
import { expectThrowsLabError } from '../../support/experiments/refusal.ts';
import { experimentOf, simulate } from '../../support/experiments/simulate.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { judgeAgreement } from '../../support/judge-agreement.ts';

const edges = (text: string): string[] =>
  text.split(' ').map((edge) => edge.replace(/(\d)(\d)/, 'n$1 <> n$2'));
const upTo = (n: number): number[] => Array.from({ length: n }, (_, i) => i + 1);

/** G5 is Åström and Murray's sensor network, and G8 is Xiao and Boyd's graph from the CVX examples. */
const G5 = { topology: edges('12 23 24 25 34'), inputs: [10, 15, 25, 35, 40] };
const G8_EDGES = '12 15 23 24 27 28 34 37 48 56 57 67 78';
const G8 = { topology: edges(G8_EDGES), inputs: upTo(8) };

/** Builds G8's weight matrix with edge weights of 1/max(d_i, d_j), scaled by 60. */
function maximumDegreeMatrix(): number[][] {
  return upTo(8).map((i) => {
    const row = upTo(8).map((j) => (isEdge(i, j) ? 60 / Math.max(degree(i), degree(j)) : 0));
    return row.with(i - 1, 60 - row.reduce((sum, weight) => sum + weight));
  });
}

const fieldsOf = (inputs: number[], agreement: object, more = {}): object => ({
  nodes: { inputs },
  agreement: { model: 'sync-graph', f: 0, maxRounds: 400, ...agreement },
  ...more,
});

async function outcomeOf(config: Parameters<ReturnType<typeof simRunner>>[0]) {
  const { judgement, reader } = await simRunner(true)(config, 1);
  const said = (name: string): string =>
    JSON.stringify(judgement.checks.find((check) => check.name === name));
  return { verdict: judgement.verdict, rounds: reader.metrics()['rounds'], said };
}

describe('mixing weights', () => {
  const folder = temporaryFolders();

  for (const [name, { topology, inputs }, weights, rho, limit, rounds] of [
    ['G5', G5, 'equal', 0.5919, '23.6667, which is 1.333 below the mean', 18],
    ['G5', G5, 'metropolis', 0.8, '25, which is the mean', 47],
    ['G5', G5, { step: 0.1 }, 0.9, '25, which is the mean', 98],
    ['G8', G8, 'equal', 0.7028, '4.55882, which is 0.05882 above the mean', 19],
    ['G8', G8, 'metropolis', 0.8126, '4.5, which is the mean', 25],
    ['G8', G8, { step: 0.2 }, 0.7793, '4.5, which is the mean', 23],
    ['G8', G8, { matrix: maximumDegreeMatrix() }, 0.7743, '4.5, which is the mean', 22],
  ] as const) {
    it(`make graph ${name} converge in ${rounds} rounds (rho = ${rho}) to ${limit}`, async () => {
      const outcome = await outcomeOf(experimentOf(fieldsOf(inputs, { topology, weights })));
      expect(outcome).to.include({ verdict: 'pass', rounds });
      expect(outcome.said('limit')).to.include(limit);
      expect(outcome.said('contraction')).to.include(`rho = ${rho}`);
    });
  }

  const LISTENS = '1,0,0,0\n0.5,0.5,0,0\n0,1/2,1/2,0\n0,0,0.5,0.5\n';
  for (const [agreement, limit] of [
    [{ weights: { file: 'w.csv' } }, 10],
    [{ topology: { file: 'w.csv', format: 'matrix', reversed: true } }, 10],
    [{ topology: { file: 'w.csv', format: 'matrix', directed: true } }, 40],
  ] as const) {
    it(`make the nodes converge to ${limit} when configured as ${JSON.stringify(agreement)}`, async () => {
      const place = folder();
      writeFileSync(join(place, 'w.csv'), LISTENS);
      const fields = { experiment: 'agreement', ...fieldsOf([10, 20, 30, 40], agreement) };
      const config = agreementConfig({ file: join(place, 'x.yaml'), text: JSON.stringify(fields) });
      const { verdict, said } = await outcomeOf(config);
      expect(verdict).to.equal('pass');
      expect(said('limit')).to.include(`predicted limit, ${limit},`);
      expect(said('contraction')).to.include('rho = 0.5');
      expect(config.fromFiles?.notes.join()).to.match(/^w.csv: .*4 nodes.* rows?\b/);
    });
  }

  function withMatrix(table: string, more: object = {}) {
    const place = folder();
    writeFileSync(join(place, 'w.csv'), table);
    const fields = fieldsOf([10, 20, 60], { weights: { file: 'w.csv' } }, more);
    const text = JSON.stringify({ experiment: 'agreement', ...fields });
    return agreementConfig({ file: join(place, 'x.yaml'), text });
  }

  for (const [what, table, limit] of [
    [
      'in the full-precision format that NumPy writes',
      '5.999999999999999778e-01 0.4 0\n0.2 0.6 0.2\n0 0.4 0.6',
      27.5,
    ],
    ['with zero-based row and column labels in any order', ',2,0,1\n2,1,1,0\n0,0,1,0\n1,0,1,1', 10],
  ] as const) {
    it(`are read from a file ${what}`, async () => {
      const { said } = await outcomeOf(withMatrix(table));
      expect(said('limit')).to.include(`predicted limit, ${limit},`);
    });
  }

  it('are rejected as ambiguous if the first row and column could be headers', () => {
    expectThrowsLabError(
      () => withMatrix('0,1,2,3\n1,2,1,0\n2,1,1,1\n3,0,1,2'),
      'ERR_CONFIG',
      'header: true',
    );
  });

  it("can be swept by file name, and a change in the file's stored description doesn't prevent resuming", () => {
    const config = withMatrix('1,1,0\n1,1,1\n0,1,1', {
      sweep: { 'agreement.weights.file': ['w.csv'] },
    });
    const stored = { ...config, fromFiles: { ...config.fromFiles, notes: ['other words'] } };
    expect(config.fromFiles?.combinations).to.have.length(1);
    expect(differenceOf({ config: stored }, { config, code: [] })).to.equal(undefined);
  });

  it('have their predicted limit printed with the precision that epsilon requires', async () => {
    const { said } = await outcomeOf(experimentOf(fieldsOf([1e6, 1e6 + 0.5], {})));
    expect(said('limit')).to.include('predicted limit, 1000000.25,');
  });

  it('require "stop: master", and don\'t allow Byzantine nodes when f = 0', () => {
    const rounds = fieldsOf([0, 1, 2], { weights: 'metropolis', stop: 'rounds' });
    expectThrowsLabError(
      () => experimentOf(rounds),
      'ERR_CONFIG',
      'no round count',
      'stop: master',
    );
    const matrix = [
      [1, 1, 0],
      [1, 1, 0],
      [0, 0, 1],
    ];
    const faults = { liars: { nodes: ['n3'], strategy: 'constant', value: 9 } };
    const lying = fieldsOf([1, 2, 30], { fPer: 'neighbourhood', weights: { matrix } }, { faults });
    expectThrowsLabError(() => experimentOf(lying), 'ERR_CONFIG', "doesn't allow Byzantine nodes");
  });

  it('fail the limit and contraction checks if the nodes use different weights than planned', async () => {
    const [slow, planned] = await Promise.all(
      [
        {
          matrix: [
            [9, 1],
            [3, 7],
          ],
        },
        { step: 0.4 },
      ].map((weights) => simulate(experimentOf(fieldsOf([0, 1], { weights })), 1)),
    );
    if (slow === undefined || planned === undefined) throw new Error('two runs');
    const { checks } = judgeAgreement(planned.plan.setup.plan, slow.records);
    const failed = checks.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name);
    expect(failed).to.include.members(['limit', 'contraction']);
  });

  for (const [what, inputs, agreement, ...told] of [
    [
      'a step size that diverges',
      G5.inputs,
      { topology: G5.topology, weights: { step: 0.5 } },
      'n2',
      '1/4',
    ],
    ['rho = 1', upTo(4), { topology: edges('12 23 34 41'), weights: { step: 0.5 } }, 'rho = 1'],
    ['f > 0', upTo(4), { f: 1, weights: 'metropolis' }, 'f = 0'],
    ['one-way edges', upTo(2), { topology: ['n1 > n2'], weights: 'metropolis' }, 'one-way'],
    [
      'a negative weight',
      upTo(2),
      {
        weights: {
          matrix: [
            [2, -1],
            [1, 1],
          ],
        },
      },
      'negative',
    ],
    [
      'two nodes that each ignore all other nodes',
      upTo(2),
      {
        weights: {
          matrix: [
            [1, 0],
            [0, 1],
          ],
        },
      },
      'n1',
      'n2',
    ],
  ] as const) {
    it(`are rejected with ${what}`, () => {
      const fields = fieldsOf([...inputs], agreement);
      expectThrowsLabError(() => experimentOf(fields), 'ERR_CONFIG', 'agreement.weights', ...told);
    });
  }
});

describe('W-MSR against Byzantine nodes that always send 100', () => {
  const LOCAL = { f: 1, fPer: 'neighbourhood', topology: { kind: 'chord', offsets: upTo(6) } };
  const attacked = (
    n: number,
    agreement: object,
    liars: readonly number[],
    strategy = 'constant',
  ) =>
    experimentOf(
      fieldsOf(
        upTo(n),
        { rule: 'w-msr', ...agreement },
        {
          faults: { liars: { nodes: liars.map((k) => `n${k}`), strategy, value: 100 } },
        },
      ),
    );

  for (const [n, agreement, liars, limit, rounds] of [
    [7, { f: 3 }, [5, 6, 7], 4, 12],
    [15, LOCAL, [1, 8], 10.0047, 25],
    [40, LOCAL, [1, 8, 15, 22, 29], 28.4477, 196],
  ] as const) {
    it(`converges to ${limit} in ${rounds} rounds when ${liars.length} of ${n} nodes are Byzantine`, async () => {
      const config = attacked(n, agreement, liars);
      const { records, judgement, plan } = await simulate(config, 1, { fast: true });
      const history = new AgreementHistory(plan.setup.plan);
      for (const record of records) history.observe(record);
      expect(judgement.verdict).to.equal('pass');
      expect(roundsToAgreement(history)).to.equal(rounds);
      expect(history.honest).to.have.length(n - liars.length);
      for (const { decisions } of history.honest)
        expect(decisions[0]?.value).to.be.closeTo(limit, 0.0011);
    });
  }

  it('is rejected in the 1-local model if a node has two Byzantine neighbors', () => {
    expectThrowsLabError(
      () => attacked(15, LOCAL, [1, 2]),
      'ERR_CONFIG',
      'faults.liars',
      'n1',
      'n2',
      'n3',
    );
  });

  it('requires n > 3f if the Byzantine nodes equivocate instead', () => {
    expectThrowsLabError(
      () => attacked(7, { f: 3 }, [5, 6, 7], 'split-brain'),
      'ERR_CONFIG',
      'agreement.f',
    );
  });
});

describe('a custom averaging rule on a graph', () => {
  const folder = temporaryFolders();

  it("receives the names and values of the node's neighbors", async () => {
    const file = join(folder(), 'follow.mjs');
    writeFileSync(
      file,
      'export default (_, { self, own, neighbours }) => neighbours[`n${self.slice(1) - 1}`] ?? own;',
    );
    const config = experimentOf(fieldsOf([7, 1, 2, 3], { topology: 'line', rule: { file } }));
    expect(await outcomeOf(config)).to.include({ verdict: 'pass', rounds: 3 });
  });
});

describe('the time until agreement', () => {
  it('counts only the rounds needed to agree, even if the run continues', async () => {
    const network = { latencyMs: 0, delayMs: { min: 7, max: 7 } };
    const fields = fieldsOf(
      G5.inputs,
      { topology: G5.topology, stop: 'rounds', maxRounds: 10_000 },
      { network },
    );
    const { measured, spreads } = measure(await simRunner(true)(experimentOf(fields), 1));
    expect(measured).to.include({ rounds: 18, agreedMs: 18 * 7 });
    expect(measured['runMs']).to.be.above(20 * 7);
    expect(spreads?.[0]).to.equal(30);
    expect(spreads?.findIndex((spread) => spread <= 0.001)).to.equal(18);
  });
});

function degree(i: number): number {
  return G8_EDGES.split(`${i}`).length - 1;
}

function isEdge(i: number, j: number): boolean {
  return new RegExp(`${i}${j}|${j}${i}`).test(G8_EDGES);
}
