/** Tests the message counts in a run's result. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Random, pick } from '../../../pkg/core/random.ts';
import { quickOrLong } from '../../support/effort.ts';
import { INPUTS, simulate, rumorOf } from '../../support/experiments/from-fields.ts';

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
