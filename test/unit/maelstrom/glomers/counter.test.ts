import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { FaultName } from '../../../../pkg/maelstrom/workbench/nemesis/nemesis.ts';
import { glomer, runGlomer } from '../../../support/maelstrom/glomers.ts';

const FAULTS: readonly FaultName[] = ['partition', 'one-way', 'loss', 'duplicate', 'pause'];

/** Counts the acknowledged additions. A run without any would be vacuous. */
function additions({ history }: ReturnType<typeof runGlomer>): number {
  return history.filter(({ type, f }) => type === 'ok' && f === 'add').length;
}

describe('gossip-based counters @slow', () => {
  for (const workload of ['pn-counter', 'g-counter']) {
    for (const fault of FAULTS) {
      it(`converge to the correct sum in the ${workload} workload under "${fault}" faults`, () => {
        for (const seed of [1, 2]) {
          const run = runGlomer(glomer(workload, 'gossip'), {
            workload,
            nemesis: [fault],
            latency: { mean: 20, distribution: 'exponential' },
            seed,
          });
          expect(run.result, `seed ${seed}`).to.include({ 'valid?': true });
          expect(additions(run)).to.be.above(50);
        }
      });
    }
  }

  it('are totally available under partition', () => {
    const run = runGlomer(glomer('g-counter', 'gossip'), {
      workload: 'g-counter',
      nodes: 3,
      nemesis: ['partition'],
    });
    expect(run.dropped).to.be.above(0);
    expect(run.totallyAvailable).to.equal(true);
  });
});

describe('the counter backed by seq-kv @slow', () => {
  it('returns up-to-date final reads even though the store may return stale values @slow', () => {
    for (const seed of [1, 2, 3]) {
      const run = runGlomer(glomer('g-counter', 'seq-kv'), {
        workload: 'g-counter',
        nodes: 3,
        nemesis: ['partition'],
        seed,
      });
      expect(run.result, `seed ${seed}`).to.include({ 'valid?': true });
      expect(additions(run)).to.be.above(50);
      expect(run.totallyAvailable).to.equal(true);
    }
  });

  it('keeps additions that a node acknowledged before it was killed', () => {
    for (const seed of [1, 2, 3, 4, 5]) {
      const run = runGlomer(glomer('g-counter', 'seq-kv'), {
        workload: 'g-counter',
        nodes: 3,
        nemesis: ['kill'],
        seed,
      });
      expect(run.result, `seed ${seed}`).to.include({ 'valid?': true });
      expect(additions(run)).to.be.above(0);
    }
  });
});

describe('g-set @slow', () => {
  for (const fault of FAULTS) {
    it(`loses no elements under "${fault}" faults`, () => {
      for (const seed of [1, 2]) {
        const run = runGlomer(glomer('g-set', 'gossip'), {
          workload: 'g-set',
          nemesis: [fault],
          seed,
        });
        expect(run.result, `seed ${seed}`).to.include({ 'valid?': true, 'lost-count': 0 });
      }
    });
  }
});
