import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { ValueMessage } from '../../../../pkg/algorithms/agreement/rounds/value-message.ts';
import type { AgreementPlan } from '../../../../pkg/algorithms/agreement/plan.ts';
import { agreementProcess } from '../../../../pkg/algorithms/agreement/protocol.ts';
import { millis, nodeId } from '../../../../pkg/core/ids.ts';
import type { Event } from '../../../../pkg/core/process.ts';
import { planOf } from '../../../support/agreement/plans.ts';

type Step = Event<ValueMessage>;

const START: Step = { kind: 'start' };
const DEADLINE: Step = { kind: 'timer', timer: 'deadline' };
const hear = (
  from: string,
  round: number,
  value: number,
  kind: ValueMessage['kind'] = 'value',
): Step => ({ kind: 'message', from: nodeId(from), body: { kind, round, value } });
const stop = (round: number): Step => ({ kind: 'command', name: 'stop', args: { round } });

/** Returns n1's fingerprint after these events, which all happen at time 0. */
function fingerprint(plan: AgreementPlan, events: readonly Step[]): string {
  const process = agreementProcess(nodeId('n1'), plan);
  for (const event of events) process.step(event, millis(0));
  return JSON.stringify(process.fingerprint());
}

/** Each node waits for two of its four peers. */
const ASYNC = planOf({ inputs: [0, 1, 2, 3, 4], f: 2, stop: 'master' });
const SYNC = planOf({ inputs: [0, 1, 2, 3], model: 'sync-crash', rule: 'mean', stop: 'master' });

/**
 * Pairs of event sequences. The resulting fingerprints should differ only if the node could behave differently
 * afterward.
 */
const CASES: readonly (readonly [
  sameness: 'equal' | 'other',
  what: string,
  plan: AgreementPlan,
  a: readonly Step[],
  b: readonly Step[],
])[] = [
  [
    'equal',
    "when a round's values arrive in a different order",
    ASYNC,
    [hear('n2', 3, 1), hear('n3', 3, 2)],
    [hear('n3', 3, 2), hear('n2', 3, 1)],
  ],
  [
    'equal',
    'after an extra value arrives for a round that already has a quorum',
    ASYNC,
    [hear('n2', 3, 1), hear('n3', 3, 2)],
    [hear('n2', 3, 1), hear('n3', 3, 2), hear('n4', 3, 3)],
  ],
  [
    'equal',
    'after a late or duplicate message',
    ASYNC,
    [START, hear('n2', 0, 1), hear('n3', 0, 2)],
    [START, hear('n2', 0, 1), hear('n2', 0, 1), hear('n3', 0, 2), hear('n4', 0, 9)],
  ],
  [
    'equal',
    'when messages arrive after the node has decided',
    ASYNC,
    [START, stop(0)],
    [START, stop(0), hear('n2', 0, 1), hear('n3', 7, 1)],
  ],
  ['other', 'before and after the node starts', ASYNC, [], [START]],
  ['other', 'when a buffered value differs', ASYNC, [hear('n2', 3, 1)], [hear('n2', 3, 2)]],
  [
    'other',
    'when a buffered value comes from another sender',
    ASYNC,
    [hear('n2', 3, 1)],
    [hear('n3', 3, 1)],
  ],
  ['other', 'when a stop command is pending', ASYNC, [START], [START, stop(5)]],
  [
    'other',
    'when a peer has halted',
    ASYNC,
    [START, hear('n2', 9, 1)],
    [START, hear('n2', 9, 1, 'halted')],
  ],
  [
    'other',
    "when the node's current value differs",
    ASYNC,
    [START, hear('n2', 0, 1), hear('n3', 0, 2)],
    [START, hear('n2', 0, 1), hear('n3', 0, 3)],
  ],
  [
    'other',
    'when a peer has missed a deadline',
    SYNC,
    [START, hear('n2', 0, 1), hear('n3', 0, 2), hear('n4', 0, 0)],
    [START, hear('n2', 0, 1), hear('n3', 0, 3), DEADLINE],
  ],
];

describe("a node's fingerprint", () => {
  for (const [sameness, what, plan, a, b] of CASES) {
    it(`is ${sameness === 'equal' ? 'the same' : 'different'} ${what}`, () => {
      const [first, second] = [fingerprint(plan, a), fingerprint(plan, b)];
      if (sameness === 'equal') expect(second).to.equal(first);
      else expect(second).not.to.equal(first);
    });
  }

  it('includes the silent peers, buffered values, and start time in a synchronous model', () => {
    const events = [START, hear('n2', 0, 1), hear('n3', 0, 3), DEADLINE, hear('n2', 2, 5)];
    expect(JSON.parse(fingerprint(SYNC, events)).prospects.expectations).to.deep.equal({
      inbox: [[2, [['n2', 5]]]],
      silent: ['n4'],
      startedAt: 0,
      over: false,
    });
  });
});
