/** The checks on averaging, on traces that were doctored to break what they look at. */
import { CUT_SHORT } from '../../../../support/texts.ts';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { averagingReport } from '../../../../../pkg/kinds/gossip/checks/averaging.ts';
import { GossipHistory } from '../../../../../pkg/kinds/gossip/checks/history.ts';
import type { JsonObject } from '../../../../../pkg/core/json.ts';
import { edit, insert, interrupt, remove } from '../../../../support/agreement/doctor.ts';
import { averaging, itJudgesGossip } from '../../../../support/gossip/scenarios.ts';

/** What n2 holds in the end: 24 is there in all, with weight 6. */
const LAST = { node: 'n2', kind: 'average', cycle: 30 };
const ENDED = { node: 'n2', kind: 'averaged' };

/** Changes of some numbers of a record, by their differences. */
const by =
  (changes: Readonly<Record<string, number>>) =>
  (record: JsonObject): JsonObject =>
    Object.fromEntries(
      Object.entries(changes).map(([field, change]) => [field, Number(record[field]) + change]),
    );

describe('mass', () => {
  itJudgesGossip('mass', 'pass', [
    {
      name: 'the sum of what all hold is that of the inputs',
      from: averaging,
    },
    {
      name: 'an exchange was under way at the end, and hardly matters',
      from: averaging,
      doctor: (trace) => edit(trace, LAST, by({ mass: 1e-6, receivedMass: 1e-6 })),
      tells: [1.67e-7],
    },
    {
      name: 'it was lost with messages that the lab drops, and says what that did',
      from: averaging,
      doctor: (trace) => edit(trace, LAST, by({ mass: -0.5, receivedMass: -0.5 })),
      plan: { loss: 0.1 },
      tells: [-0.0833],
    },
    {
      name: 'it was lost with a node that crashed',
      from: averaging,
      doctor: (trace) =>
        insert(trace, { kind: 'run' }, { kind: 'gone', id: 'n2', planned: true, cause: 'x' }),
      plan: { disturbed: true },
    },
  ]);

  itJudgesGossip('mass', 'fail', [
    {
      name: 'a millionth of what a node holds is gone',
      from: averaging,
      doctor: (trace) => edit(trace, LAST, by({ mass: -1e-6 })),
      tells: ['n2', 1.30796],
    },
    {
      name: 'there is more weight than nodes',
      from: averaging,
      doctor: (trace) => edit(trace, LAST, by({ weight: 0.001 })),
      tells: [24, 6],
    },
    {
      name: 'mass and weight are gone alike, so that the mean stays',
      from: averaging,
      doctor: (trace) => edit(trace, LAST, by({ mass: -0.4, weight: -0.1 })),
      tells: ['n2', 0.90796, 1.30796],
    },
  ]);

  itJudgesGossip('mass', 'unknown', [
    {
      name: 'nobody told what it holds',
      from: averaging,
      doctor: (trace) => trace.filter(({ kind }) => !kind.startsWith('average')),
    },
    {
      name: 'one did not come to its end',
      from: averaging,
      doctor: (trace) => remove(remove(trace, ENDED), LAST),
    },
    {
      name: 'one that did not come to its end may hold what is missing',
      from: averaging,
      doctor: (trace) => edit(remove(trace, ENDED), LAST, by({ weight: -0.1 })),
    },
    {
      name: 'an exchange was still under way when nodes came to their end',
      from: averaging,
      doctor: (trace) => edit(trace, LAST, by({ mass: 1, receivedMass: 1 })),
      tells: [0.167, 'averaging.cycleMs'],
    },
    {
      name: 'the run was broken off while something was on its way',
      from: averaging,
      doctor: (trace) => interrupt(edit(trace, LAST, by({ mass: -0.5, sentMass: 0.5 }))),
      tells: [CUT_SHORT],
    },
  ]);
});

describe('average', () => {
  itJudgesGossip('average', 'pass', [
    {
      name: 'all end as near as was asked for',
      from: averaging,
      tells: [4, 0.008],
    },
    {
      name: 'a node ends just within the tolerance',
      from: averaging,
      doctor: (trace) => edit(trace, ENDED, { value: 4.0079 }),
      tells: [0.0079, 4],
    },
    {
      name: 'somebody who died was far away',
      from: averaging,
      doctor: (trace) =>
        insert(
          remove(edit(trace, LAST, { value: 9 }), ENDED),
          { kind: 'run' },
          { kind: 'gone', id: 'n2', planned: true, cause: 'x' },
        ),
      plan: { disturbed: true },
      tells: [4, 0.008],
    },
  ]);

  itJudgesGossip('average', 'fail', [
    {
      name: 'a node ends too far away',
      from: averaging,
      doctor: (trace) => edit(trace, ENDED, { value: 4.0081 }),
      tells: [0.0081, 4, 0.008],
    },
  ]);

  itJudgesGossip('average', 'unknown', [
    {
      name: 'faults lasted longer than averaging',
      from: averaging,
      doctor: (trace) => {
        const pause = { kind: 'fault', action: { kind: 'pause' }, nodes: ['n1'] };
        const begun = insert(
          edit(trace, ENDED, { value: 5 }),
          { kind: 'run' },
          { ...pause, turn: 'begin' },
        );
        return insert(begun, { turn: 'begin' }, { turn: 'heal', at: 6100 });
      },
      tells: [6100, 3000, 'averaging.cycles', 91],
    },
    {
      name: 'a node did not come to its end',
      from: averaging,
      doctor: (trace) => remove(trace, ENDED),
    },
    {
      name: 'nobody told anything',
      from: averaging,
      doctor: (trace) => trace.filter(({ kind }) => !kind.startsWith('average')),
    },
    {
      name: 'the run was broken off',
      from: averaging,
      doctor: interrupt,
      tells: [CUT_SHORT],
    },
  ]);
});

describe('the report on averaging', () => {
  it('gives mean, bias, distance and the variance of every cycle', async () => {
    const { plan, records } = await averaging();
    const report = averagingReport(GossipHistory.of(plan, records));
    // The inputs are 1, 2, 3, 4, 5 and 9: their mean is 4, and their variance 40 / 6.
    expect(report?.mean).to.equal(4);
    expect(report?.settled).to.be.closeTo(4, 1e-12);
    expect(report?.bias).to.be.closeTo(0, 1e-12);
    expect(report?.range).to.equal(8);
    expect(report?.variance).to.have.length(31);
    expect(report?.variance[0]).to.be.closeTo(40 / 6, 1e-12);
    expect(report?.variance[30]).to.be.below(1e-12);
  });

  it('is none where nothing was averaged', async () => {
    const { plan, records } = await averaging();
    const { averaging: _, ...without } = plan;
    expect(averagingReport(GossipHistory.of(without, records))).to.equal(undefined);
  });
});
