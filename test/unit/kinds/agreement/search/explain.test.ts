/** Tests failure explanations on small traces in which every value is known. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { findingsOf } from '../../../../../pkg/checkers/check.ts';
import { AGREEMENT_CHECKS } from '../../../../../pkg/kinds/agreement/checks/registry.ts';
import { AgreementHistory } from '../../../../../pkg/kinds/agreement/checks/history.ts';
import { MASTER, nodeId } from '../../../../../pkg/core/ids.ts';
import type { JsonObject } from '../../../../../pkg/core/json.ts';
import { explainFinding } from '../../../../../pkg/kinds/agreement/search/explain.ts';
import { expectMentions } from '../../../../support/facts.ts';
import { experiment } from '../../../../support/experiments/search.ts';
import { planRun } from '../../../../../pkg/lab/planner.ts';

type Told = readonly [node: string, fact: JsonObject & { readonly kind: string }];

/** Builds a history for four nodes with inputs 0, 1, 0, and 0. n3 is Byzantine, and n4 does nothing. */
function historyOf(facts: readonly Told[]): AgreementHistory {
  const config = experiment(`
experiment: agreement
nodes: { count: 4, inputs: [0, 1, 0, 0] }
agreement: { model: sync-byzantine, rule: mean, f: 1 }
faults: { liars: { nodes: [n3] } }
`);
  const next = new Map<string, number>();
  const end: Told = ['master', { kind: 'end', orderly: true, cause: 'over' }];
  const records = [...facts, end].map(([node, fact]) => {
    const seq = next.get(node) ?? 0;
    next.set(node, seq + 1);
    return { node: node === 'master' ? MASTER : nodeId(node), seq, at: 0, ...fact };
  });
  return AgreementHistory.of(planRun(config, 1).setup.plan, records);
}

type Heard = readonly (readonly [from: string, value: number])[];

const round = (node: string, at: number, value: number, heard: Heard = []): Told => [
  node,
  { kind: 'round', round: at, value, heard },
];
const decide = (node: string, at: number, value: number): Told => [
  node,
  { kind: 'decide', round: at, value },
];

/** Returns the explanation for a check that fails on these events. */
function explained(check: string, ...facts: readonly Told[]): string {
  const history = historyOf(facts);
  const finding = findingsOf(AGREEMENT_CHECKS, history).find(({ name }) => name === check);
  if (finding?.verdict !== 'fail') throw new Error(`${check} does not fail`);
  return explainFinding(history, finding);
}

/**
 * Returns the explanation for a run in which n3 sends 0.02 to n1 and `toN2` to n2. Then n1 decides 0.125, and n2
 * decides 0.875.
 */
const disagreement = (toN2: number): string =>
  explained(
    'epsilon-agreement',
    round('n1', 0, 0.5),
    round('n2', 0, 0.5),
    round('n1', 1, 0.125, Object.entries({ n1: 0.5, n2: 0.5, n3: 0.02 })),
    round('n2', 1, 0.875, Object.entries({ n1: 0.5, n2: 0.5, n3: toN2 })),
    decide('n1', 1, 0.125),
    decide('n2', 1, 0.875),
  );

/**
 * Returns the explanation for a run in which n1 and n2 give up without deciding. Each has received both nodes' values,
 * plus those in `more`.
 */
const exhaustion = (more: Readonly<Record<'n1' | 'n2', Heard>>): string =>
  explained(
    'termination',
    round('n1', 0, 0),
    round('n2', 0, 0.9),
    round('n1', 1, 0.2, [['n1', 0], ['n2', 0.9], ...more.n1]),
    round('n2', 1, 0.8, [['n2', 0.9], ['n1', 0], ...more.n2]),
    ['n1', { kind: 'exhausted', round: 1 }],
    ['n2', { kind: 'exhausted', round: 1 }],
  );

/**
 * Returns the explanation for a run in which n3 sends the value `ofN3` to n1, whose own value then leaves the input
 * range.
 */
const stray = (ofN3: number): string =>
  explained(
    'validity',
    round('n1', 0, 0),
    round('n2', 0, 1),
    round('n1', 1, 3, Object.entries({ n1: 0, n2: 1, n3: ofN3 })),
  );

describe('explainFinding', () => {
  it('reports the conflicting decisions, the last round of agreement, and the node that equivocated', () => {
    const sentence = disagreement(0.97);
    expectMentions(sentence, 'n1', 0.125, 'n2', 0.875, 0.75, 0.001);
    expectMentions(sentence, 0, 1, 0.5, 'n3', 0.02, 0.97);
    expect(sentence.replace('0.97', '0.02')).to.not.equal(disagreement(0.02));
  });

  it('reports which nodes gave up, how far apart their values were, and what replaced missing messages', () => {
    const sentence = exhaustion({ n1: [['n1', 0]], n2: [['n2', 0.9]] });
    expectMentions(sentence, 'n1', 0.2, 'n2', 0.8, 0.6, 0.001, 0.9, 1);
    expect(sentence).to.not.equal(exhaustion({ n1: [], n2: [] }));
  });

  it('identifies the message that carried a value from outside the input range', () => {
    expectMentions(stray(8), 'n1', 3, 'n2', 'n3', 8);
    expect(stray(8).replace('8', '0.5')).to.not.equal(stray(0.5));
  });

  it('explains a contraction failure with the round, the two nodes farthest apart, and the values they received', () => {
    const sentence = explained(
      'contraction',
      round('n1', 0, 0),
      round('n2', 0, 1),
      round('n1', 1, 0.03, Object.entries({ n1: 0, n3: 0.06 })),
      round('n2', 1, 0.96, Object.entries({ n2: 1, n3: 0.92 })),
    );
    expectMentions(sentence, 0, 1, 0.93, 0.5, 'n1', 0.03, 'n2', 0.96, 'n3', 0.06, 0.92);
  });

  it("returns the finding's own message when there's nothing to add", () => {
    for (const name of ['integrity', 'termination']) {
      const finding = { name, verdict: 'fail', detail: 'n1 decided twice.' } as const;
      expect(explainFinding(historyOf([]), finding)).to.equal(finding.detail);
    }
  });
});
