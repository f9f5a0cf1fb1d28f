/** Tests the asynchronous engine by feeding individual events to one node. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis } from '../../../../../pkg/core/ids.ts';
import { AgreementDriver, facts, sends, timers } from '../../../../support/bench.ts';
import { planOf } from '../../../../support/agreement/plans.ts';

/** Each node waits for two of its three peers. */
const FOUR = planOf({ inputs: [0, 1, 2, 3], rule: 'mean', maxRounds: 5 });

describe('the asynchronous engine', () => {
  it('broadcasts its input and advances to the next round once it has n - f values', () => {
    const node = new AgreementDriver(FOUR);
    const value = { kind: 'value', round: 0, value: 0 };
    expect(sends(node.start())).to.deep.equal([
      ['n2', value],
      ['n3', value],
      ['n4', value],
    ]);
    expect(node.hear('n4', 0, 3)).to.deep.equal([]);
    const steps = node.hear('n2', 0, 1);
    const heard = [
      ['n1', 0],
      ['n4', 3],
      ['n2', 1],
    ];
    expect(facts(steps)).to.deep.equal([{ kind: 'round', round: 1, value: 4 / 3, heard }]);
    expect(sends(steps)).to.have.length(3);
  });

  it('buffers values for future rounds and uses them when those rounds start', () => {
    const node = new AgreementDriver(FOUR);
    node.start();
    node.hear('n2', 2, 5);
    node.hear('n2', 1, 5);
    node.hear('n3', 1, 5);
    node.hear('n3', 2, 5);
    node.hear('n2', 0, 1);
    const steps = node.hear('n3', 0, 2);
    expect(facts(steps).map(({ round }) => round)).to.deep.equal([1, 2, 3]);
    expect(node.view).to.include({ early: 4, late: 0 });
  });

  it('buffers values that arrive before it starts', () => {
    const node = new AgreementDriver(FOUR);
    node.hear('n2', 0, 1);
    node.hear('n3', 0, 2);
    expect(facts(node.start()).map(({ round }) => round)).to.deep.equal([0, 1]);
  });

  it('ignores a second start event', () => {
    const node = new AgreementDriver(FOUR);
    node.start();
    expect(node.start()).to.deep.equal([]);
  });

  it('uses only the first value from each sender in a round', () => {
    const node = new AgreementDriver(FOUR);
    node.start();
    node.hear('n2', 0, 1);
    expect(node.hear('n2', 0, 9)).to.deep.equal([]);
    const [fact] = facts(node.hear('n3', 0, 2));
    expect(fact?.['value']).to.equal(1);
    expect(node.view).to.include({ duplicate: 1, round: 1 });
  });

  it('ignores values from past rounds and counts them as late', () => {
    const node = new AgreementDriver(FOUR);
    node.start();
    node.hear('n2', 0, 1);
    node.hear('n3', 0, 2);
    expect(node.hear('n4', 0, 3)).to.deep.equal([]);
    expect(node.view).to.include({ late: 1, round: 1 });
  });

  it('discards values for rounds beyond maxRounds', () => {
    const node = new AgreementDriver(FOUR);
    node.start();
    for (let round = 6; round < 2000; round++) node.hear('n4', round, 1);
    node.hear('n4', Number.MAX_SAFE_INTEGER, 1);
    expect(node.view).to.include({ beyond: 1995, early: 0, round: 0 });
  });

  it("ignores values that aren't finite numbers", () => {
    const node = new AgreementDriver(FOUR);
    node.start();
    for (const value of [Number.NaN, Infinity, -Infinity, '1/2', 'x', ''])
      node.hear('n2', 0, value);
    node.hear('n2', 0, 1);
    const [fact] = facts(node.hear('n3', 0, 2));
    expect(fact?.['value']).to.equal(1);
    expect(node.view).to.include({ malformed: 6, duplicate: 0 });
  });

  it('stops at maxRounds and emits an "exhausted" event', () => {
    const node = new AgreementDriver(planOf({ inputs: [0, 1, 2, 3], rule: 'mean', maxRounds: 1 }));
    node.start();
    node.hear('n2', 0, 1);
    const steps = node.hear('n3', 0, 2);
    expect(facts(steps).at(-1)).to.deep.equal({ kind: 'exhausted', round: 1 });
    expect(sends(steps)).to.deep.equal([]);
    expect(node.hear('n2', 1, 1)).to.deep.equal([]);
  });

  describe('on a "stop" command', () => {
    it('decides the value it held in the requested round, even if it has since advanced', () => {
      const node = new AgreementDriver(FOUR);
      node.start();
      for (const round of [0, 1]) for (const from of ['n2', 'n3']) node.hear(from, round, 3);
      expect(node.view).to.include({ round: 2 });
      expect(facts(node.stop(1))).to.deep.equal([{ kind: 'decide', round: 1, value: 2 }]);
      expect(node.hear('n4', 2, 3)).to.deep.equal([]);
      expect(node.stop(1)).to.deep.equal([]);
    });

    it('catches up to the requested round before deciding', () => {
      const node = new AgreementDriver(FOUR);
      node.start();
      expect(node.stop(1)).to.deep.equal([]);
      node.hear('n2', 0, 1);
      const steps = node.hear('n3', 0, 2);
      expect(facts(steps).at(-1)).to.deep.equal({ kind: 'decide', round: 1, value: 1 });
    });

    it('decides even after reaching maxRounds', () => {
      const node = new AgreementDriver(
        planOf({ inputs: [0, 1, 2, 3], rule: 'mean', maxRounds: 1 }),
      );
      node.start();
      node.hear('n2', 0, 1);
      node.hear('n3', 0, 2);
      expect(facts(node.stop(0))).to.deep.equal([{ kind: 'decide', round: 0, value: 0 }]);
    });

    it('ignores the command if its round number is invalid', () => {
      const node = new AgreementDriver(FOUR);
      node.start();
      for (const round of ['1', null, -1, 0.5]) expect(facts(node.stop(round))).to.deep.equal([]);
    });
  });

  describe('on a network that loses messages', () => {
    const LOSSY = planOf({ inputs: [0, 1, 2, 3], rule: 'mean', resendMs: millis(50) });

    it("requests a retransmission from peers that it hasn't heard from", () => {
      const node = new AgreementDriver(LOSSY);
      expect(timers(node.start())).to.deep.equal([50]);
      node.hear('n2', 0, 1);
      const steps = node.fire('resend', 50);
      const again = { kind: 'again', round: 0, value: 0 };
      expect(sends(steps)).to.deep.equal([
        ['n3', again],
        ['n4', again],
      ]);
      expect(timers(steps)).to.deep.equal([50]);
    });

    it('resends its value on request, and uses the value included in the request', () => {
      const node = new AgreementDriver(LOSSY);
      node.start();
      node.hear('n2', 0, 1);
      const steps = node.hear('n3', 0, 2, 'again');
      expect(sends(steps)).to.deep.include(['n3', { kind: 'value', round: 0, value: 0 }]);
      expect(facts(steps)[0]).to.include({ round: 1, value: 1 });
      expect(sends(node.hear('n4', 7, 2, 'again'))).to.deep.equal([]);
    });

    it('responds to retransmission requests after it has decided', () => {
      const node = new AgreementDriver(LOSSY);
      node.start();
      node.stop(0);
      const value = { kind: 'value', round: 0, value: 0 };
      expect(sends(node.hear('n3', 0, 2, 'again'))).to.deep.equal([['n3', value]]);
    });
  });
});
