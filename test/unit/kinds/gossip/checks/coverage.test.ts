/** Tests the rumor checks on traces that are edited to violate each property. */
import { INCOMPLETE_RUN_TEXT } from '../../../../support/texts.ts';
import { describe } from 'mocha';
import { durationElapsed } from '../../../../../pkg/experiment/run-monitor.ts';
import type { TraceRecord } from '../../../../../pkg/trace/record.ts';
import {
  edit,
  insert,
  interrupt,
  remove,
  type Match,
  renumber,
} from '../../../../support/agreement/doctor.ts';
import {
  cutOff,
  itJudgesGossip,
  oneDead,
  reliable,
  spec,
} from '../../../../support/gossip/scenarios.ts';

type Trace = readonly TraceRecord[];

/** Removes a node's deliveries of the matching rumors and renumbers its remaining records. */
function deaf(trace: Trace, node: string, ids: (id: unknown) => boolean): TraceRecord[] {
  let left = [...trace];
  for (const { id } of trace.filter((each) => isDelivery(each, node) && ids(each['id']))) {
    left = remove(left, { node, kind: 'deliver', id: id ?? null });
  }
  return left;
}

/** Adds the master's clock offset measurements for n3 and n4. */
const measured = (trace: Trace, errorMs: number): TraceRecord[] =>
  insert(
    trace,
    { kind: 'run' },
    { kind: 'clocks', offsets: { n3: { offsetMs: 20, errorMs }, n4: { offsetMs: 0, errorMs } } },
  );

/** Makes the run end because its planned duration elapsed. */
const timedOut = (trace: Trace, ms: number): TraceRecord[] =>
  edit(trace, { kind: 'end' }, { ...durationElapsed(ms) });

const isDelivery = ({ node, kind }: TraceRecord, who: string): boolean =>
  kind === 'deliver' && node === who;

describe('the "coverage" check', () => {
  itJudgesGossip('coverage', 'pass', [
    {
      name: 'every node receives every rumor',
      from: reliable,
      tells: [6, 24],
    },
    {
      name: 'the node that misses rumors stays partitioned until the run ends',
      from: cutOff,
      tells: [6, 17],
    },
    {
      name: 'the measured coverage matches the theoretical prediction',
      from: spec,
      tells: [0.969, 0.697],
    },
    {
      name: 'no node receives a rumor whose origin crashed right after publishing it',
      from: reliable,
      doctor: (trace) =>
        insert(
          ['n1', 'n2', 'n4', 'n5'].reduce<Trace>(
            (left, node) => deaf(left, node, (id) => id === 'n3:1'),
            trace,
          ),
          { node: 'n3', kind: 'publish' },
          { node: 'master', kind: 'gone', id: 'n3', planned: true, cause: 'x' },
        ),
      tells: [5, 1, 20],
    },
  ]);

  itJudgesGossip('coverage', 'fail', [
    {
      name: 'a live node never receives a rumor',
      from: reliable,
      doctor: (trace) => remove(trace, { node: 'n4', kind: 'deliver', id: 'n3:1' }),
      tells: ['n4', 'n3:1'],
    },
    {
      name: 'a node still lacks a rumor long after its partition healed',
      from: cutOff,
      doctor: (trace) =>
        timedOut(edit(trace, { kind: 'fault', turn: 'heal' }, { over: false, at: 200 }), 9000),
      tells: ['n5', 'n3:1'],
    },
    {
      name: 'a rumor from a crashed origin reaches some live nodes but not others',
      from: reliable,
      doctor: (trace) =>
        insert(
          remove(trace, { node: 'n4', kind: 'deliver', id: 'n3:1' }),
          { node: 'n3', kind: 'publish' },
          { node: 'master', kind: 'gone', id: 'n3', planned: true, cause: 'x' },
        ),
      tells: ['n4', 'n3:1'],
    },
    {
      name: 'fewer nodes receive rumors than chance can explain',
      from: spec,
      doctor: (trace) => renumber(trace.filter((each) => !isDelivery(each, 'n7'))),
      tells: [0.969, 0.697],
    },
    {
      name: 'more rumors reach every node than chance can explain',
      from: spec,
      plan: { loss: 0.2 },
      tells: [0.912, 0.425],
    },
  ]);

  itJudgesGossip('coverage', 'unknown', [
    {
      name: 'the node that misses a rumor is partitioned until shortly before the end',
      from: cutOff,
      doctor: (trace) => edit(trace, { kind: 'fault', turn: 'heal' }, { over: false }),
      tells: ['n5', 'n3:1', 5250],
    },
    {
      name: 'no rumors are published',
      from: reliable,
      doctor: (trace) => trace.filter(({ kind }) => kind !== 'publish' && kind !== 'deliver'),
    },
    {
      name: 'the run is interrupted before a rumor reaches every node',
      from: reliable,
      doctor: (trace) => interrupt(remove(trace, { node: 'n4', kind: 'deliver', id: 'n3:1' })),
      tells: ['n4', 'n3:1', INCOMPLETE_RUN_TEXT],
    },
    {
      name: 'the run is interrupted after all rumors have reached every node',
      from: reliable,
      doctor: interrupt,
      tells: [INCOMPLETE_RUN_TEXT],
    },
  ]);
});

describe('the "exactly-once" check', () => {
  const again = { node: 'n4', kind: 'deliver', id: 'n3:1' };

  itJudgesGossip('exactly-once', 'pass', [
    { name: 'every node delivers each rumor once', from: reliable, tells: [24] },
    {
      name: 'a restarted node delivers a rumor again',
      from: reliable,
      doctor: (trace) =>
        insert(
          insert(
            insert(trace, again, { at: 103 }),
            { kind: 'run' },
            { kind: 'gone', id: 'n4', at: 101 },
          ),
          { kind: 'gone' },
          { kind: 'back', id: 'n4', at: 102 },
        ),
      tells: [25],
    },
    {
      name: "a rumor's publish record is missing because its origin was killed",
      from: reliable,
      doctor: (trace) =>
        insert(
          remove(remove(trace, { node: 'n3', kind: 'publish' }), { node: 'n3', kind: 'counts' }),
          { kind: 'run' },
          { kind: 'gone', id: 'n3', planned: false, cause: 'SIGKILL', at: 101 },
        ),
      tells: [24],
    },
  ]);

  itJudgesGossip('exactly-once', 'fail', [
    {
      name: 'a node delivers a rumor twice',
      from: reliable,
      doctor: (trace) => insert(trace, again, {}),
      tells: ['n4', 'n3:1'],
    },
    {
      name: 'a node delivers its own rumor',
      from: reliable,
      doctor: (trace) => insert(trace, again, { id: 'n4:1' }),
      tells: ['n4', 'n4:1'],
    },
    {
      name: 'a node delivers a rumor that was never published',
      from: reliable,
      doctor: (trace) => insert(trace, again, { id: 'n3:9' }),
      tells: ['n4', 'n3:9'],
    },
  ]);

  itJudgesGossip('exactly-once', 'unknown', [
    {
      name: 'the run is interrupted',
      from: reliable,
      doctor: interrupt,
      tells: [INCOMPLETE_RUN_TEXT],
    },
  ]);
});

/** Makes n4 receive n3's rumor long after the other nodes do. */
const late = (trace: readonly TraceRecord[]): TraceRecord[] =>
  edit(trace, { node: 'n4', kind: 'deliver', id: 'n3:1' }, { at: 400 });

/** Records a change in n3's view of n4's membership state. */
const seen = (trace: readonly TraceRecord[], after: Match, state: string): TraceRecord[] =>
  insert(trace, after, { kind: 'member', id: 'n4', state, incarnation: 1 });

describe('the "knowledge" check', () => {
  const complete = { node: 'n3', kind: 'complete' };
  const begun = { node: 'n3', kind: 'publish', id: 'n3:1' };

  itJudgesGossip('knowledge', 'pass', [
    {
      name: 'every origin learns that its rumor reached all nodes',
      from: reliable,
      tells: [6],
    },
    {
      name: 'a permanent partition keeps an origin from confirming delivery',
      from: cutOff,
      tells: [2, 6],
    },
    {
      name: 'a node is partitioned before it can acknowledge a rumor',
      from: cutOff,
      doctor: (trace) => remove(trace, { node: 'n2', kind: 'complete' }),
      tells: [1, 6],
    },
    {
      name: 'a rumor is unconfirmed because it never reached all nodes (the "coverage" check reports that)',
      from: reliable,
      doctor: (trace) =>
        remove(remove(trace, complete), { node: 'n4', kind: 'deliver', id: 'n3:1' }),
      tells: [5, 6],
    },
    {
      name: "a node has crashed and there's no failure detector",
      from: oneDead,
      tells: [0, 5],
    },
  ]);

  itJudgesGossip('knowledge', 'pass', [
    {
      name: 'an origin reports completion early, but within the clock error',
      from: reliable,
      doctor: (trace) =>
        measured(edit(trace, { node: 'n4', kind: 'deliver', id: 'n3:1' }, { at: 130 }), 10),
      tells: [6],
    },
    {
      name: 'an origin reports completion without waiting for a node that it considers dead at the time',
      from: reliable,
      doctor: (trace) => seen(seen(late(trace), complete, 'alive'), begun, 'dead'),
      tells: [6],
    },
  ]);

  itJudgesGossip('knowledge', 'fail', [
    {
      name: 'an origin reports completion early by more than the clock error',
      from: reliable,
      doctor: (trace) =>
        measured(edit(trace, { node: 'n4', kind: 'deliver', id: 'n3:1' }, { at: 130 }), 1),
      tells: ['n3', 'n3:1', 111.611, 'n4'],
    },
    {
      name: 'an origin never learns that its rumor reached all nodes',
      from: reliable,
      doctor: (trace) => remove(trace, complete),
      tells: ['n3', 'n3:1'],
    },
    {
      name: 'an origin reports completion before the last delivery',
      from: reliable,
      doctor: late,
      tells: ['n3', 'n3:1', 111.611, 'n4'],
    },
    {
      name: 'an origin reports completion without waiting for a node that it has marked alive again',
      from: reliable,
      doctor: (trace) => seen(seen(late(trace), begun, 'alive'), begun, 'dead'),
      tells: ['n3', 'n3:1', 111.611, 'n4'],
    },
    {
      name: 'an origin reports completion for a rumor that one node never received',
      from: reliable,
      doctor: (trace) => remove(trace, { node: 'n4', kind: 'deliver', id: 'n3:1' }),
      tells: ['n3', 'n3:1', 111.611, 'n4'],
    },
  ]);

  itJudgesGossip('knowledge', 'unknown', [
    {
      name: "the run's duration elapses before an origin has had time to confirm delivery",
      from: reliable,
      doctor: (trace) => timedOut(remove(trace, complete), 400),
      tells: ['n3', 'n3:1', 400, 4100],
    },
    {
      name: 'the run is interrupted before an origin confirms delivery',
      from: reliable,
      doctor: (trace) => interrupt(remove(trace, complete)),
      tells: ['n3', 'n3:1', INCOMPLETE_RUN_TEXT],
    },
  ]);
});

describe('the "accounting" check', () => {
  itJudgesGossip('accounting', 'pass', [
    { name: 'every message arrived', from: reliable, tells: [120] },
    { name: 'a partition accounts for every undelivered message', from: cutOff, tells: [73] },
  ]);

  itJudgesGossip('accounting', 'fail', [
    {
      name: "a node's count of received messages is too low by one",
      from: reliable,
      doctor: (trace) =>
        edit(trace, { node: 'n1', kind: 'counts' }, ({ received }) => ({
          received: Number(received) - 1,
        })),
      tells: ['n1', 24, 25],
    },
  ]);
});
