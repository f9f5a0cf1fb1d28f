/** Tests the synchronous engine by feeding individual events to one node. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis } from '../../../../../pkg/core/ids.ts';
import { AgreementDriver, facts, timers } from '../../../../support/bench.ts';
import { planOf } from '../../../../support/agreement/plans.ts';

describe('the synchronous engine', () => {
  const SYNC = planOf({ inputs: [0, 1, 2, 3], rule: 'mean', model: 'sync-crash' });

  it("waits until the round's deadline when a peer's value is missing", () => {
    const node = new AgreementDriver(SYNC);
    expect(timers(node.start())).to.deep.equal([100]);
    node.hear('n2', 0, 1);
    expect(node.hear('n3', 0, 2)).to.deep.equal([]);
    expect(facts(node.fire('deadline', 100))).to.deep.equal([
      { kind: 'missing', round: 0, from: ['n4'] },
      {
        kind: 'round',
        round: 1,
        value: 1,
        heard: [
          ['n1', 0],
          ['n2', 1],
          ['n3', 2],
        ],
      },
    ]);
  });

  it('stops waiting for a peer that missed a deadline, but still uses its values if they arrive in time', () => {
    const node = new AgreementDriver(SYNC);
    node.start();
    for (const from of ['n2', 'n3']) node.hear(from, 0, 1);
    node.fire('deadline', 100);
    node.hear('n4', 1, 5);
    node.hear('n2', 1, 1);
    const [second] = facts(node.hear('n3', 1, 1));
    expect(second?.['heard']).to.deep.include(['n4', 5]);
    node.hear('n2', 2, 1);
    expect(facts(node.hear('n3', 2, 1))).to.have.length(1);
  });

  it("measures deadlines from its start time, so a slow round doesn't delay later rounds", () => {
    const node = new AgreementDriver(SYNC);
    node.start();
    for (const from of ['n2', 'n3']) node.hear(from, 0, 1);
    expect(timers(node.fire('deadline', 100))).to.deep.equal([100]);
    for (const from of ['n2']) node.hear(from, 1, 1);
    expect(timers(node.fire('deadline', 230))).to.deep.equal([70]);
  });

  it('substitutes its own value for missing values in sync-byzantine', () => {
    const node = new AgreementDriver(
      planOf({ inputs: [0, 1, 2, 3], rule: 'mean', model: 'sync-byzantine' }),
    );
    node.start();
    node.hear('n2', 0, 1);
    const fact = facts(node.fire('deadline', 100)).at(-1);
    expect(fact?.['heard']).to.deep.equal([
      ['n1', 0],
      ['n2', 1],
      ['n1', 0],
      ['n1', 0],
    ]);
  });

  it('keeps waiting for a peer that missed a deadline when resendMs is set', () => {
    const node = new AgreementDriver({ ...SYNC, resendMs: millis(50) });
    node.start();
    for (const from of ['n2', 'n3']) node.hear(from, 0, 1);
    node.fire('deadline', 100);
    node.hear('n2', 1, 1);
    expect(facts(node.hear('n3', 1, 1))).to.deep.equal([]);
  });
});
