import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { FaultName } from '../../../../pkg/maelstrom/workbench/nemesis/nemesis.ts';
import { glomer, runGlomer } from '../../../support/maelstrom/glomers.ts';
import { GlomerDriver, type Sent } from '../../../support/maelstrom/maelstrom.ts';

const txn = glomer('txn', 'available');

/** Sends a transaction to a node and returns the operations in its response. */
function carryOut(lone: GlomerDriver, ops: (string | number | null)[][]): unknown {
  return lone.hear('c1', { type: 'txn', msg_id: 1, txn: ops })[0]?.body['txn'];
}

const tell = (from: string, sent: readonly Sent[], to: GlomerDriver): void => {
  for (const { body } of sent) to.hear(from, body);
};

describe('transactions over registers @slow', () => {
  const faults: readonly FaultName[] = ['partition', 'one-way', 'loss', 'duplicate'];
  for (const fault of faults) {
    it(`provide read committed isolation and total availability under "${fault}" faults`, () => {
      for (const seed of [1, 2]) {
        const run = runGlomer(txn, {
          workload: 'txn-rw-register',
          nodes: 3,
          workersPerNode: 2,
          rate: 300,
          nemesis: [fault],
          latency: { mean: 20, distribution: 'exponential' },
          consistencyModels: ['read-committed'],
          timeLimitMs: 3000,
          seed,
        });
        expect(run.result, `seed ${seed}`).to.include({ 'valid?': true });
        expect(run.totallyAvailable).to.equal(true);
        expect(run.history.length).to.be.above(1000);
      }
    });
  }

  it('read their own writes, and read null for unwritten keys', () => {
    const lone = new GlomerDriver(txn);
    const done = carryOut(lone, [
      ['r', 1, null],
      ['w', 1, 5],
      ['r', 1, null],
      ['r', 2, null],
    ]);
    expect(done).to.deep.equal([
      ['r', 1, null],
      ['w', 1, 5],
      ['r', 1, 5],
      ['r', 2, null],
    ]);
  });

  it('leave both nodes with the same values after concurrent writes', () => {
    const [a, b] = [new GlomerDriver(txn, ['n0', 'n1']), new GlomerDriver(txn, ['n1', 'n0'])];
    carryOut(a, [
      ['w', 1, 'a'],
      ['w', 2, 'a'],
    ]);
    carryOut(b, [
      ['w', 1, 'b'],
      ['w', 2, 'b'],
    ]);
    const [fromA, fromB] = [a.wait(100), b.wait(100)];
    tell('n0', fromA, b);
    tell('n1', fromB, a);
    const reads = [
      ['r', 1, null],
      ['r', 2, null],
    ];
    expect(carryOut(a, reads)).to.deep.equal([
      ['r', 1, 'b'],
      ['r', 2, 'b'],
    ]);
    expect(carryOut(b, reads)).to.deep.equal(carryOut(a, reads));
  });

  it('replicate only their final write to each key', () => {
    const lone = new GlomerDriver(txn);
    carryOut(lone, [
      ['w', 1, 'draft'],
      ['w', 1, 'final'],
    ]);
    const told = JSON.stringify(lone.wait(100));
    expect(told).to.include('final').and.not.include('draft');
  });
});
