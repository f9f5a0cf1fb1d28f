/**
 * End-to-end tests of agreement on incomplete graphs. Byzantine nodes can split only the graphs that theory predicts.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { NeighbourRuleName } from '../../../pkg/algorithms/agreement/plan.ts';
import { outsideModel } from '../../../pkg/kinds/agreement/rules/registry.ts';
import type { AgreementConfig } from '../../../pkg/kinds/agreement/schema.ts';
import { reportAgreement } from '../../../pkg/kinds/agreement/result.ts';
import { usableStrategies } from '../../../pkg/kinds/agreement/usable-adversaries.ts';
import { agreementConfig } from '../../support/experiments/config.ts';
import { expectMentions } from '../../support/facts.ts';
import { expectThrowsLabError } from '../../support/experiments/refusal.ts';
import { experimentOf, simulate, type Simulated } from '../../support/experiments/simulate.ts';

const NEIGHBOUR_RULES: readonly NeighbourRuleName[] = ['w-msr', 'iabc'];

/**
 * The negative controls. Each entry lists the node sets that the validation error must name, followed by the groups
 * that the attack keeps at 0 and at 1.
 */
const CUTS: readonly (readonly [
  file: string,
  named: readonly [liars: string, ...groups: string[]],
  low: readonly string[],
  high: readonly string[],
])[] = [
  ['chord', ['{n1, n2}', '{n4, n6}', '{n3, n5, n7}'], ['n4', 'n6'], ['n3', 'n5', 'n7']],
  [
    'two-cliques',
    ['{n1}', '{n5, n6, n7, n8}', '{n2, n3, n4}'],
    ['n1', 'n2', 'n3'],
    ['n5', 'n6', 'n7', 'n8'],
  ],
];

/** Returns a node's value in each round. */
function heldBy({ records }: Simulated, id: string): unknown[] {
  return records
    .filter(({ node, kind }) => node === id && kind === 'round')
    .map((record) => record['value']);
}

/** Loads a negative control with `outsideModel=refuse`, so that it's validated like a normal experiment. */
function refusing(path: string): unknown {
  const sets = ['agreement.outsideModel=refuse'];
  return agreementConfig({ file: path, overrides: { sets } });
}

function verdicts({ judgement }: Simulated): Record<string, string> {
  return Object.fromEntries(judgement.checks.map(({ name, verdict }) => [name, verdict]));
}

describe('a graph that Byzantine nodes can split', () => {
  for (const [file, named, low, high] of CUTS) {
    const path = `examples/controls/${file}.yaml`;

    it(`is rejected with an error that names the Byzantine nodes and both groups (${file})`, () => {
      expectThrowsLabError(() => refusing(path), 'ERR_CONFIG', 'agreement.topology', ...named);
    });

    for (const rule of NEIGHBOUR_RULES) {
      it(`leaves both groups stuck at their inputs, failing only epsilon-agreement (${file}, ${rule})`, async () => {
        const sets = [`agreement.rule=${rule}`];
        const config = agreementConfig({ file: path, overrides: { sets } });
        const run = await simulate(config, 1);
        expectMentions(outsideModel(config) ?? '', 'agreement.topology', named[0]);
        for (const id of low) expect(new Set(heldBy(run, id)), id).to.deep.equal(new Set([0]));
        for (const id of high) expect(new Set(heldBy(run, id)), id).to.deep.equal(new Set([1]));
        expect(heldBy(run, low[0]!)).to.have.length(config.agreement.maxRounds + 1);
        const { 'epsilon-agreement': apart, ...rest } = verdicts(run);
        expect(apart).to.equal('fail');
        expect(new Set(Object.values(rest)), JSON.stringify(rest)).to.deep.equal(new Set(['pass']));
      });
    }

    it(`tolerates the same Byzantine nodes once every pair of nodes is connected (${file})`, async () => {
      const sets = ['agreement.topology=complete', 'agreement.outsideModel=refuse'];
      const more = ['agreement.stop=master', 'agreement.maxRounds=200'];
      const config = agreementConfig({ file: path, overrides: { sets: [...sets, ...more] } });
      expect((await simulate(config, 1)).judgement.verdict).to.equal('pass');
    });
  }
});

/** Graphs that tolerate f faults, with the Byzantine nodes placed where they reach the most neighbors. */
const SOUND = [
  { topology: { kind: 'core', size: 5 }, count: 8, f: 2, liars: ['n1', 'n2'] },
  { topology: { kind: 'chord', offsets: [1, 2, 3] }, count: 5, f: 1, liars: ['n2'] },
  { topology: { kind: 'random-regular', degree: 6, seed: 2 }, count: 9, f: 1, liars: ['n1'] },
] as const;

/** An experiment with one Byzantine node on a wheel graph, whose hub is n1. */
function wheel(strategy: string, liar: string, rule: NeighbourRuleName = 'w-msr'): AgreementConfig {
  return experimentOf({
    nodes: { count: 7, inputs: [0, 0, 1, 0, 1, 1, 0] },
    agreement: { model: 'sync-graph', rule, topology: 'wheel', f: 1 },
    network: { roundMs: 100 },
    faults: { liars: { nodes: [liar], strategy } },
  });
}

describe("graph agreement with a Byzantine node that doesn't equivocate", () => {
  it('converges with w-msr on a (2, 2)-robust wheel, whether that node is the hub or on the rim', async () => {
    for (const strategy of ['extreme', 'oscillating', 'mimic']) {
      for (const liar of ['n1', 'n4']) {
        const { judgement } = await simulate(wheel(strategy, liar), 1, { fast: true });
        expect(judgement.verdict, `${strategy} ${liar}`).to.equal('pass');
      }
    }
  });

  it('is rejected on a wheel if that node equivocates instead, or if the rule is iabc', () => {
    const named = ['agreement.topology', '{n1}', '{n6, n7}', '{n2, n3, n4, n5}'];
    expectThrowsLabError(() => wheel('split-brain', 'n1'), 'ERR_CONFIG', ...named);
    expectThrowsLabError(() => wheel('extreme', 'n1', 'iabc'), 'ERR_CONFIG', ...named);
  });

  it("is rejected on a ring, which isn't (2, 2)-robust", () => {
    const ring = {
      nodes: { count: 7, inputs: [0, 0, 1, 0, 1, 1, 0] },
      agreement: { model: 'sync-graph', rule: 'w-msr', topology: 'ring', f: 1 },
      faults: { liars: { nodes: ['n1'], strategy: 'extreme' } },
    };
    const named = ['agreement.topology', '(2, 2)', '{n1}', '{n6, n7}'];
    expectThrowsLabError(() => experimentOf(ring), 'ERR_CONFIG', ...named);
  });
});

describe('agreement on a graph that tolerates f Byzantine nodes', () => {
  for (const { topology, count, f, liars } of SOUND) {
    for (const rule of NEIGHBOUR_RULES) {
      it(`passes against every Byzantine strategy except "malformed" (${topology.kind}, ${rule})`, async () => {
        for (const strategy of usableStrategies('sync-graph')) {
          // Skip this strategy, because a malformed message breaks the link that carried it regardless of the topology.
          if (strategy === 'malformed') continue;
          const config = experimentOf({
            nodes: { count, inputs: Array.from({ length: count }, (_, i) => i % 2) },
            agreement: { model: 'sync-graph', rule, topology, f },
            network: { delayMs: { min: 0, max: 20 }, roundMs: 100 },
            faults: { liars: { nodes: liars, strategy } },
          });
          const run = await simulate(config, 1, { fast: true });
          expect(run.judgement.verdict, `${strategy}: ${JSON.stringify(run.judgement)}`).to.equal(
            'pass',
          );
        }
      });
    }
  }

  it('runs for the proven number of rounds with "stop: rounds"', async () => {
    const config = experimentOf({
      nodes: { count: 7, inputs: [0, 0, 0, 1, 1, 1, 1] },
      agreement: {
        model: 'sync-graph',
        rule: 'iabc',
        topology: { kind: 'chord', offsets: [1, 2, 3] },
        f: 1,
        epsilon: '1/10',
        arithmetic: 'rational',
        stop: 'rounds',
      },
      faults: { liars: { nodes: ['n7'], strategy: 'split-brain' } },
    });
    const run = await simulate(config, 1);
    // The proven bound shrinks by a factor of 7/8 every 2 rounds. (7/8)^18 is the first power below 1/10, so the run
    // takes 36 rounds.
    expect(run.plan.setup.plan.rounds).to.equal(36);
    expect(run.judgement.verdict).to.equal('pass');
  });

  it("reports the graph's properties and the proven bound for each round", async () => {
    const config = experimentOf({
      nodes: { count: 7, inputs: [0, 0, 0, 1, 1, 1, 1] },
      agreement: {
        model: 'sync-graph',
        rule: 'iabc',
        topology: { kind: 'chord', offsets: [1, 2, 3] },
        f: 1,
        arithmetic: 'rational',
      },
      faults: { liars: { nodes: ['n7'], strategy: 'split-brain' } },
    });
    const { plan, records } = await simulate(config, 1);
    const { graph, rounds } = reportAgreement(plan.setup.plan, records);
    expect(graph).to.deep.equal({ edges: 21, leastHeard: 3, diameter: 2, robustness: 2 });
    const bounds = rounds.slice(0, 5).map(({ exactBound }) => exactBound);
    expect(bounds).to.deep.equal(['1', '1', '7/8', '7/8', '49/64']);
    for (const { spread, bound = 0 } of rounds) expect(spread).to.be.at.most(bound);
  });

  it('passes when f nodes crash', async () => {
    const config = experimentOf({
      nodes: { count: 8, inputs: { uniform: { min: 0, max: 1 } } },
      agreement: { model: 'sync-graph', rule: 'w-msr', topology: { kind: 'core', size: 5 }, f: 2 },
      network: { roundMs: 50 },
      faults: { plan: [{ node: 'n1', afterSends: 10 }, { node: 'n8', afterSends: 2 }] }, // prettier-ignore
    });
    expect((await simulate(config, 1)).judgement.verdict).to.equal('pass');
  });
});
