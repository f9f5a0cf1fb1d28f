import { INCOMPLETE_RUN_TEXT } from '../../support/texts.ts';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Json } from '../../../pkg/core/json.ts';
import { AgreementHistory } from '../../../pkg/kinds/agreement/checks/history.ts';
import { trafficOf } from '../../../pkg/checkers/traffic.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { declareDead, edit, insert, interrupt, remove } from '../../support/agreement/doctor.ts';
import { asyncCrash, exactRounds, itJudges } from '../../support/agreement/scenarios.ts';

const COUNTS_OF_3 = { node: 'n3', kind: 'counts' };

/** Adjusts a node's message counts for one peer, and updates its totals to match. */
function recount(
  trace: readonly TraceRecord[],
  node: string,
  peer: string,
  [sent, dropped, received]: readonly [number, number, number],
): TraceRecord[] {
  return edit(trace, { node, kind: 'counts' }, (record) => {
    const peers = record['peers'] as Record<string, [number, number, number]>;
    const [s, d, r] = peers[peer]!;
    const plus = (name: string, by: number): number => Number(record[name]) + by;
    return {
      sent: plus('sent', sent),
      droppedByFault: plus('droppedByFault', dropped),
      received: plus('received', received),
      byKind: { value: plus('sent', sent) },
      peers: { ...peers, [peer]: [s + sent, d + dropped, r + received] },
    };
  });
}

/** Adds an event in which n3 severs its link to n4. */
const severed = (trace: readonly TraceRecord[]): TraceRecord[] =>
  insert(trace, COUNTS_OF_3, { kind: 'severed', peer: 'n4', code: 'ERR_BAD_MESSAGE' });

describe('the accounting check', () => {
  itJudges('accounting', 'pass', [
    {
      name: 'two nodes crash',
      from: asyncCrash,
      tells: [179, 128, 16, 'in flight', 35],
    },
    { name: 'no node crashes', from: exactRounds, tells: [294] },
    {
      name: 'a node is killed before it can report its counts',
      from: asyncCrash,
      doctor: (trace) => declareDead(remove(trace, { node: 'n1', kind: 'counts' }), 'n1', false),
      tells: ['n1'],
    },
  ]);

  itJudges('accounting', 'pass', [
    {
      name: 'a message is lost on a severed link',
      from: exactRounds,
      doctor: (trace) => severed(recount(trace, 'n3', 'n4', [0, 0, -1])),
      tells: [294, 293, 1],
    },
  ]);

  itJudges('accounting', 'fail', [
    {
      name: 'a severed link delivers more messages than were sent',
      from: exactRounds,
      doctor: (trace) => severed(recount(trace, 'n3', 'n4', [0, 0, 1])),
      tells: ['n4', 7, 'n3', 8],
    },
    {
      name: 'a message is lost on a link other than the severed one',
      from: exactRounds,
      doctor: (trace) => severed(recount(trace, 'n3', 'n5', [0, 0, -1])),
      tells: ['n5', 7, 'n3', 6],
    },
    {
      name: 'a message disappears between live nodes',
      from: exactRounds,
      doctor: (trace) => recount(trace, 'n3', 'n4', [0, 0, -1]),
      tells: ['n4', 7, 'n3', 6],
    },
    {
      name: 'a message arrives twice',
      from: exactRounds,
      doctor: (trace) => recount(trace, 'n3', 'n4', [0, 0, 1]),
      tells: ['n4', 7, 'n3', 8],
    },
    {
      name: 'a message arrives although it was dropped',
      from: exactRounds,
      doctor: (trace) => recount(trace, 'n3', 'n4', [0, 1, 0]),
      tells: ['n3', 7, 'n4', 1],
    },
    {
      name: 'more messages arrive from a crashed node than it sent',
      from: asyncCrash,
      doctor: (trace) => recount(trace, 'n3', 'n2', [0, 0, 1]),
      tells: ['n2', 2, 'n3', 3],
    },
    {
      name: 'a lost message on one link is offset by an extra message on another',
      from: exactRounds,
      doctor: (trace) => recount(recount(trace, 'n3', 'n4', [0, 0, 1]), 'n3', 'n5', [0, 0, -1]),
      tells: ['n4', 7, 'n3', 8, 1],
    },
    {
      name: "the counts by message kind don't add up to the total sent",
      from: exactRounds,
      doctor: (trace) => edit(trace, COUNTS_OF_3, { byKind: { value: 41 } }),
      tells: ['n3', 42, 41],
    },
    {
      name: "the counts by peer don't add up to the total received",
      from: exactRounds,
      doctor: (trace) => edit(trace, COUNTS_OF_3, { received: 41 }),
      tells: ['n3', 41, 42],
    },
    {
      name: 'a node reports its counts twice',
      from: exactRounds,
      doctor: (trace) => insert(trace, COUNTS_OF_3, {}),
      tells: ['n3'],
    },
  ]);

  itJudges('accounting', 'unknown', [
    {
      name: "a live node doesn't report its counts",
      from: exactRounds,
      doctor: (trace) => remove(trace, COUNTS_OF_3),
      tells: ['n3'],
    },
    {
      name: 'the run is interrupted with messages in flight',
      from: exactRounds,
      doctor: (trace) => interrupt(recount(trace, 'n3', 'n4', [0, 0, -1])),
      tells: [INCOMPLETE_RUN_TEXT],
    },
  ]);
});

/** Sums one counter across the views that the run's processes reported. */
function seen(name: string): number {
  return asyncCrash.records
    .filter(({ kind }) => kind === 'counts')
    .reduce((sum, { view }) => sum + Number((view as Record<string, Json>)[name]), 0);
}

describe('trafficOf', () => {
  it('sums the message counters of all nodes, including late and early messages', () => {
    const { totals } = trafficOf(AgreementHistory.of(asyncCrash.plan, asyncCrash.records));
    expect(totals).to.include({ sent: 179, received: 144, lostToCrash: 35, droppedByFault: 0 });
    expect(totals.byKind).to.deep.equal({ value: 179 });
    expect(totals.late).to.equal(seen('late')).and.to.be.above(0);
    expect(totals.early).to.equal(seen('early')).and.to.be.above(0);
    expect(totals.duplicate).to.equal(0);
    expect(totals.bytes).to.be.above(0);
  });
});
