import { expect } from 'chai';
import { assert, integer, property } from 'fast-check';
import { describe, it } from 'mocha';
import { Random } from '../../../../../pkg/core/random.ts';
import { checkListAppend } from '../../../../../pkg/maelstrom/workbench/checkers/list-append.ts';
import type { OperationHistory } from '../../../../../pkg/maelstrom/workbench/history.ts';
import { expectMentions } from '../../../../support/facts.ts';
import {
  concurrent,
  listOps,
  oneByOne,
  simulate,
  type Isolation,
} from '../../../../support/maelstrom/transactions.ts';

function anomaliesOf(history: OperationHistory, model = 'strict-serializable'): unknown {
  return checkListAppend(history, { consistencyModels: [model] })['anomaly-types'] ?? [];
}

function at(...texts: readonly string[]): OperationHistory {
  return concurrent(texts.map(listOps));
}

describe('checkListAppend', () => {
  const cases: readonly (readonly [
    name: string,
    history: OperationHistory,
    model: string,
    types: readonly string[],
  ])[] = [
    [
      'accepts consistent reads of a growing list',
      at('a x 1', 'r x 1; a x 2', 'r x 1,2'),
      'strict-serializable',
      [],
    ],
    [
      'detects G0 when two keys are written in opposite orders',
      at('a x 1; a y 1', 'a x 2; a y 2', 'r x 1,2; r y 2,1'),
      'read-uncommitted',
      ['G0'],
    ],
    [
      "detects G1c when two transactions read each other's writes",
      at('a x 1; r y 1', 'a y 1; r x 1'),
      'read-committed',
      ['G1c'],
    ],
    [
      'allows G1c under read uncommitted',
      at('a x 1; r y 1', 'a y 1; r x 1'),
      'read-uncommitted',
      [],
    ],
    [
      'detects read skew (G-single)',
      at('a x 1; a y 1', 'r x 1; r y _'),
      'snapshot-isolation',
      ['G-single'],
    ],
    [
      'detects write skew (G2-item)',
      at('r x _; a y 1', 'r y _; a x 1', 'r x 1; r y 1'),
      'serializable',
      ['G2-item'],
    ],
    [
      'allows write skew under snapshot isolation',
      at('r x _; a y 1', 'r y _; a x 1', 'r x 1; r y 1'),
      'snapshot-isolation',
      [],
    ],
    [
      'detects a long fork (G-nonadjacent)',
      at('a x 1', 'a y 1', 'r x 1; r y _', 'r x _; r y 1'),
      'snapshot-isolation',
      ['G-nonadjacent'],
    ],
    [
      'detects a lost update',
      at('r x _; a x 1', 'r x _; a x 2', 'r x 1'),
      'cursor-stability',
      ['lost-update'],
    ],
    ['detects an intermediate read (G1b)', at('a x 1; a x 2', 'r x 1'), 'read-committed', ['G1b']],
    [
      "detects a transaction that doesn't see its own append",
      at('a x 1; r x _'),
      'read-atomic',
      ['internal'],
    ],
    [
      'detects reads that disagree on the order of elements',
      at('a x 1', 'a x 2', 'r x 1,2', 'r x 2,1'),
      'read-committed',
      ['incompatible-order'],
    ],
    [
      'detects duplicate elements',
      at('a x 1', 'a x 2', 'r x 1,2,1'),
      'read-uncommitted',
      ['duplicate-elements'],
    ],
    [
      'detects a read of an element that was never appended',
      at('a x 1', 'r x 1,7'),
      'read-uncommitted',
      ['garbage-read'],
    ],
    [
      'detects a transaction that reads an element before appending it',
      at('r x 1; a x 1'),
      'read-atomic',
      ['future-read'],
    ],
    [
      'detects a stale read under strict serializability',
      oneByOne(['a x 1', 'a x 2', 'r x 1', 'r x 1,2'].map(listOps)),
      'strict-serializable',
      ['G-single-realtime'],
    ],
    [
      'allows a stale read under plain serializability',
      oneByOne(['a x 1', 'a x 2', 'r x 1', 'r x 1,2'].map(listOps)),
      'serializable',
      [],
    ],
    [
      'detects nonmonotonic reads by one process under strong session serializability',
      oneByOne(['a x 1', 'r x 1', 'r x _'].map(listOps), () => 0),
      'strong-session-serializable',
      ['G-single-process'],
    ],
  ];
  for (const [name, history, model, types] of cases) {
    it(name, () => {
      expect(anomaliesOf(history, model)).to.deep.equal(types);
    });
  }

  it("detects G1a and a dirty update when a failed transaction's append is visible", () => {
    const history = concurrent(['a x 1', 'a x 2', 'r x 1,2'].map(listOps), ['fail']);
    expect(anomaliesOf(history, 'read-committed')).to.deep.equal(['G1a', 'dirty-update']);
  });

  it('accepts an indeterminate transaction whether or not its append is visible', () => {
    const seen = concurrent(['a x 1', 'r x 1'].map(listOps), ['info']);
    const unseen = concurrent(['a x 1', 'r x _'].map(listOps), ['info']);
    expect([anomaliesOf(seen), anomaliesOf(unseen)]).to.deep.equal([[], []]);
  });

  it('explains each step of a dependency cycle', () => {
    const { anomalies } = checkListAppend(at('a x 1; r y 1', 'a y 1; r x 1'), {
      consistencyModels: ['read-committed'],
    });
    const { G1c } = anomalies as unknown as Readonly<
      Record<string, readonly { explanation: string }[]>
    >;
    const told = G1c?.[0]?.explanation ?? '';
    expectMentions(told, 1);
    // The steps appear in order, and each names its transactions and its key.
    expect(told).to.match(/^T2\b.*\bT3\b.*"x".*\bT3\b.*\bT2\b.*"y"/);
  });

  const promises: readonly (readonly [Isolation, string])[] = [
    ['strict-serializable', 'strict-serializable'],
    ['snapshot-isolation', 'snapshot-isolation'],
    ['read-committed', 'read-committed'],
  ];
  for (const [isolation, model] of promises) {
    it(`finds no ${model} violations in histories from a store with that isolation level`, async () => {
      await assert(
        property(integer(), (seed) => {
          const history = simulate(isolation, Random.fromSeed(seed), {
            write: 'append',
            count: 30,
          });
          expect(anomaliesOf(history, model)).to.deep.equal([]);
        }),
        { numRuns: 25 },
      );
    });
  }

  it("finds anomalies when the store's isolation level is weaker than the model", () => {
    expect(convicted('snapshot-isolation', 'serializable')).to.be.greaterThan(3);
    expect(convicted('read-committed', 'snapshot-isolation')).to.be.greaterThan(10);
  });
});

/** Counts how many of 20 simulated histories violate the model. */
function convicted(isolation: Isolation, model: string): number {
  const histories = Array.from({ length: 20 }, (_, seed) =>
    simulate(isolation, Random.fromSeed(seed), { write: 'append', count: 30 }),
  );
  return histories.filter(
    (history) => checkListAppend(history, { consistencyModels: [model] })['valid?'] === false,
  ).length;
}
