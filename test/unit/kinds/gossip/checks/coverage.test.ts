/** The checks on rumors, on traces that were doctored to break what they look at. */
import { CUT_SHORT } from '../../../../support/texts.ts';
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

/** All that a node heard of some rumors is taken out, its own records renumbered. */
function deaf(trace: Trace, node: string, ids: (id: unknown) => boolean): TraceRecord[] {
  let left = [...trace];
  for (const { id } of trace.filter((each) => isDelivery(each, node) && ids(each['id']))) {
    left = remove(left, { node, kind: 'deliver', id: id ?? null });
  }
  return left;
}

/** What the master measured of two clocks. */
const measured = (trace: Trace, errorMs: number): TraceRecord[] =>
  insert(
    trace,
    { kind: 'run' },
    { kind: 'clocks', offsets: { n3: { offsetMs: 20, errorMs }, n4: { offsetMs: 0, errorMs } } },
  );

/** The same run, over by its time. */
const timedOut = (trace: Trace, ms: number): TraceRecord[] =>
  edit(trace, { kind: 'end' }, { ...durationElapsed(ms) });

const isDelivery = ({ node, kind }: TraceRecord, who: string): boolean =>
  kind === 'deliver' && node === who;

describe('coverage', () => {
  itJudgesGossip('coverage', 'pass', [
    {
      name: 'everyone has heard everything',
      from: reliable,
      tells: [6, 24],
    },
    {
      name: 'a node was cut off to the end, though that was healed when the run was over',
      from: cutOff,
      tells: [6, 17],
    },
    { name: 'as many heard as theory says', from: spec, tells: [0.969, 0.697] },
    {
      name: 'nobody heard a rumor whose origin died at once',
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
      name: 'a living node never heard a rumor',
      from: reliable,
      doctor: (trace) => remove(trace, { node: 'n4', kind: 'deliver', id: 'n3:1' }),
      tells: ['n4', 'n3:1'],
    },
    {
      name: 'a node was cut off for a time only',
      from: cutOff,
      doctor: (trace) =>
        timedOut(edit(trace, { kind: 'fault', turn: 'heal' }, { over: false, at: 200 }), 9000),
      tells: ['n5', 'n3:1'],
    },
    {
      name: 'one heard it of an origin that died, and another did not',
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
      name: 'fewer nodes heard than chance explains',
      from: spec,
      doctor: (trace) => renumber(trace.filter((each) => !isDelivery(each, 'n7'))),
      tells: [0.969, 0.697],
    },
    {
      name: 'more rumors reached all than chance explains',
      from: spec,
      plan: { loss: 0.2 },
      tells: [0.912, 0.425],
    },
  ]);

  itJudgesGossip('coverage', 'unknown', [
    {
      name: 'a node was cut off until shortly before the end',
      from: cutOff,
      doctor: (trace) => edit(trace, { kind: 'fault', turn: 'heal' }, { over: false }),
      tells: ['n5', 'n3:1', 5250],
    },
    {
      name: 'no rumor began',
      from: reliable,
      doctor: (trace) => trace.filter(({ kind }) => kind !== 'publish' && kind !== 'deliver'),
    },
    {
      name: 'the run was broken off before all could hear',
      from: reliable,
      doctor: (trace) => interrupt(remove(trace, { node: 'n4', kind: 'deliver', id: 'n3:1' })),
      tells: ['n4', 'n3:1', CUT_SHORT],
    },
    {
      name: 'the run was broken off after all had heard',
      from: reliable,
      doctor: interrupt,
      tells: [CUT_SHORT],
    },
  ]);
});

describe('exactly-once', () => {
  const again = { node: 'n4', kind: 'deliver', id: 'n3:1' };

  itJudgesGossip('exactly-once', 'pass', [
    { name: 'each heard each once', from: reliable, tells: [24] },
    {
      name: 'a node that was started anew hears a rumor again',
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
      name: 'what a killed process began is known to others alone',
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
      name: 'a node delivers what nobody began',
      from: reliable,
      doctor: (trace) => insert(trace, again, { id: 'n3:9' }),
      tells: ['n4', 'n3:9'],
    },
  ]);

  itJudgesGossip('exactly-once', 'unknown', [
    {
      name: 'the run was broken off',
      from: reliable,
      doctor: interrupt,
      tells: [CUT_SHORT],
    },
  ]);
});

/** n4 hears of a rumor of n3 long after the others. */
const late = (trace: readonly TraceRecord[]): TraceRecord[] =>
  edit(trace, { node: 'n4', kind: 'deliver', id: 'n3:1' }, { at: 400 });

/** n3 changes its mind about n4. */
const seen = (trace: readonly TraceRecord[], after: Match, state: string): TraceRecord[] =>
  insert(trace, after, { kind: 'member', id: 'n4', state, incarnation: 1 });

describe('knowledge', () => {
  const complete = { node: 'n3', kind: 'complete' };
  const begun = { node: 'n3', kind: 'publish', id: 'n3:1' };

  itJudgesGossip('knowledge', 'pass', [
    {
      name: 'every origin knows',
      from: reliable,
      tells: [6],
    },
    {
      name: 'an origin cannot know, as a node is cut off to the end',
      from: cutOff,
      tells: [2, 6],
    },
    {
      name: 'a node that has heard a rumor is cut off before it can say so',
      from: cutOff,
      doctor: (trace) => remove(trace, { node: 'n2', kind: 'complete' }),
      tells: [1, 6],
    },
    {
      name: 'a rumor never came to all: another check says so',
      from: reliable,
      doctor: (trace) =>
        remove(remove(trace, complete), { node: 'n4', kind: 'deliver', id: 'n3:1' }),
      tells: [5, 6],
    },
    {
      name: 'a node is dead and nobody finds out who is',
      from: oneDead,
      tells: [0, 5],
    },
  ]);

  itJudgesGossip('knowledge', 'pass', [
    {
      name: 'an origin knew too early by less than the clocks are exact',
      from: reliable,
      doctor: (trace) =>
        measured(edit(trace, { node: 'n4', kind: 'deliver', id: 'n3:1' }, { at: 130 }), 10),
      tells: [6],
    },
    {
      name: 'an origin took a node for dead, and for alive at the very moment after',
      from: reliable,
      doctor: (trace) => seen(seen(late(trace), complete, 'alive'), begun, 'dead'),
      tells: [6],
    },
  ]);

  itJudgesGossip('knowledge', 'fail', [
    {
      name: 'an origin knew too early by more than the clocks are exact',
      from: reliable,
      doctor: (trace) =>
        measured(edit(trace, { node: 'n4', kind: 'deliver', id: 'n3:1' }, { at: 130 }), 1),
      tells: ['n3', 'n3:1', 111.611, 'n4'],
    },
    {
      name: 'an origin never learned that all have its rumor',
      from: reliable,
      doctor: (trace) => remove(trace, complete),
      tells: ['n3', 'n3:1'],
    },
    {
      name: 'an origin knew too early',
      from: reliable,
      doctor: late,
      tells: ['n3', 'n3:1', 111.611, 'n4'],
    },
    {
      name: 'an origin did not wait for a node that it took for dead no more',
      from: reliable,
      doctor: (trace) => seen(seen(late(trace), begun, 'alive'), begun, 'dead'),
      tells: ['n3', 'n3:1', 111.611, 'n4'],
    },
    {
      name: 'an origin took a rumor for complete that somebody never got',
      from: reliable,
      doctor: (trace) => remove(trace, { node: 'n4', kind: 'deliver', id: 'n3:1' }),
      tells: ['n3', 'n3:1', 111.611, 'n4'],
    },
  ]);

  itJudgesGossip('knowledge', 'unknown', [
    {
      name: 'an origin does not know yet when the run is over by its time',
      from: reliable,
      doctor: (trace) => timedOut(remove(trace, complete), 400),
      tells: ['n3', 'n3:1', 400, 4100],
    },
    {
      name: 'the run was broken off before an origin knew',
      from: reliable,
      doctor: (trace) => interrupt(remove(trace, complete)),
      tells: ['n3', 'n3:1', CUT_SHORT],
    },
  ]);
});

describe('accounting', () => {
  itJudgesGossip('accounting', 'pass', [
    { name: 'every message arrived', from: reliable, tells: [120] },
    { name: 'a partition dropped the rest', from: cutOff, tells: [73] },
  ]);

  itJudgesGossip('accounting', 'fail', [
    {
      name: 'a node counts one receipt less',
      from: reliable,
      doctor: (trace) =>
        edit(trace, { node: 'n1', kind: 'counts' }, ({ received }) => ({
          received: Number(received) - 1,
        })),
      tells: ['n1', 24, 25],
    },
  ]);
});
