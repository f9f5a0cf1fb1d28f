/** Tests the averaging checks on traces that are edited to violate each property. */
import { INCOMPLETE_RUN_TEXT } from '../../../../support/texts.ts';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { averagingReport } from '../../../../../pkg/kinds/gossip/checks/averaging.ts';
import { GossipHistory } from '../../../../../pkg/kinds/gossip/checks/history.ts';
import type { JsonObject } from '../../../../../pkg/core/json.ts';
import { edit, insert, interrupt, remove } from '../../../../support/agreement/doctor.ts';
import { averaging, itJudgesGossip } from '../../../../support/gossip/scenarios.ts';

/** Matches n2's final state. The cluster's total mass is 24, and its total weight is 6. */
const LAST = { node: 'n2', kind: 'average', cycle: 30 };
const ENDED = { node: 'n2', kind: 'averaged' };

/** Returns an edit that adds the given amounts to a record's numeric fields. */
const by =
  (changes: Readonly<Record<string, number>>) =>
  (record: JsonObject): JsonObject =>
    Object.fromEntries(
      Object.entries(changes).map(([field, change]) => [field, Number(record[field]) + change]),
    );

describe('the "mass" check', () => {
  itJudgesGossip('mass', 'pass', [
    {
      name: 'the total mass equals the sum of the inputs',
      from: averaging,
    },
    {
      name: 'an unfinished exchange has a negligible effect on the result',
      from: averaging,
      doctor: (trace) => edit(trace, LAST, by({ mass: 1e-6, receivedMass: 1e-6 })),
      tells: [1.67e-7],
    },
    {
      name: 'injected message loss explains the missing mass',
      from: averaging,
      doctor: (trace) => edit(trace, LAST, by({ mass: -0.5, receivedMass: -0.5 })),
      plan: { loss: 0.1 },
      tells: [-0.0833],
    },
    {
      name: 'mass is lost because a node crashed',
      from: averaging,
      doctor: (trace) =>
        insert(trace, { kind: 'run' }, { kind: 'gone', id: 'n2', planned: true, cause: 'x' }),
      plan: { disturbed: true },
    },
  ]);

  itJudgesGossip('mass', 'fail', [
    {
      name: "a node's mass is off by one millionth",
      from: averaging,
      doctor: (trace) => edit(trace, LAST, by({ mass: -1e-6 })),
      tells: ['n2', 1.30796],
    },
    {
      name: 'the total weight exceeds the number of nodes',
      from: averaging,
      doctor: (trace) => edit(trace, LAST, by({ weight: 0.001 })),
      tells: [24, 6],
    },
    {
      name: 'mass and weight are lost in proportion, leaving the mean unchanged',
      from: averaging,
      doctor: (trace) => edit(trace, LAST, by({ mass: -0.4, weight: -0.1 })),
      tells: ['n2', 0.90796, 1.30796],
    },
  ]);

  itJudgesGossip('mass', 'unknown', [
    {
      name: 'no node reports its mass',
      from: averaging,
      doctor: (trace) => trace.filter(({ kind }) => !kind.startsWith('average')),
    },
    {
      name: "a node doesn't finish averaging",
      from: averaging,
      doctor: (trace) => remove(remove(trace, ENDED), LAST),
    },
    {
      name: "a node that hasn't finished averaging may hold the missing weight",
      from: averaging,
      doctor: (trace) => edit(remove(trace, ENDED), LAST, by({ weight: -0.1 })),
    },
    {
      name: 'an exchange is still in progress as the nodes finish',
      from: averaging,
      doctor: (trace) => edit(trace, LAST, by({ mass: 1, receivedMass: 1 })),
      tells: [0.167, 'averaging.cycleMs'],
    },
    {
      name: 'the run is interrupted with mass in flight',
      from: averaging,
      doctor: (trace) => interrupt(edit(trace, LAST, by({ mass: -0.5, sentMass: 0.5 }))),
      tells: [INCOMPLETE_RUN_TEXT],
    },
  ]);
});

describe('the "average" check', () => {
  itJudgesGossip('average', 'pass', [
    {
      name: 'every final estimate is within the tolerance',
      from: averaging,
      tells: [4, 0.008],
    },
    {
      name: "a node's final estimate is just within the tolerance",
      from: averaging,
      doctor: (trace) => edit(trace, ENDED, { value: 4.0079 }),
      tells: [0.0079, 4],
    },
    {
      name: "only a crashed node's estimate is outside the tolerance",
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
      name: "a node's final estimate is just outside the tolerance",
      from: averaging,
      doctor: (trace) => edit(trace, ENDED, { value: 4.0081 }),
      tells: [0.0081, 4, 0.008],
    },
  ]);

  itJudgesGossip('average', 'unknown', [
    {
      name: 'an estimate is outside the tolerance and a fault outlasts the final cycle',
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
      name: "a node doesn't finish averaging",
      from: averaging,
      doctor: (trace) => remove(trace, ENDED),
    },
    {
      name: 'no node reports an estimate',
      from: averaging,
      doctor: (trace) => trace.filter(({ kind }) => !kind.startsWith('average')),
    },
    {
      name: 'the run is interrupted',
      from: averaging,
      doctor: interrupt,
      tells: [INCOMPLETE_RUN_TEXT],
    },
  ]);
});

describe('averagingReport', () => {
  it('reports the mean, bias, input range, and per-cycle variance', async () => {
    const { plan, records } = await averaging();
    const report = averagingReport(GossipHistory.of(plan, records));
    // The inputs are 1, 2, 3, 4, 5, and 9, so the mean is 4 and the variance is 40 / 6.
    expect(report?.mean).to.equal(4);
    expect(report?.settled).to.be.closeTo(4, 1e-12);
    expect(report?.bias).to.be.closeTo(0, 1e-12);
    expect(report?.range).to.equal(8);
    expect(report?.variance).to.have.length(31);
    expect(report?.variance[0]).to.be.closeTo(40 / 6, 1e-12);
    expect(report?.variance[30]).to.be.below(1e-12);
  });

  it('returns undefined for an experiment without averaging', async () => {
    const { plan, records } = await averaging();
    const { averaging: _, ...without } = plan;
    expect(averagingReport(GossipHistory.of(without, records))).to.equal(undefined);
  });
});
