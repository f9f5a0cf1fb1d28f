import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../pkg/core/ids.ts';
import type { JsonObject } from '../../../../pkg/core/json.ts';
import { Ledger } from '../../../../pkg/kinds/protocol/ledger.ts';
import { Timeline } from '../../../../pkg/trace/timeline.ts';

type Step = readonly [at: number, node: string, kind: string, fields?: JsonObject];

const n1 = nodeId('n1');

/**
 * Returns the ledger after these steps. There's one request, which is scheduled for n1 at 10 ms. Node n3 is Byzantine.
 */
function ledgerAfter(steps: readonly Step[]): Ledger {
  const timeline = new Timeline();
  const request = { id: 0, atMs: 10, node: n1, name: 'read', args: null };
  const ledger = new Ledger({ requests: [request], liars: [nodeId('n3')] }, timeline);
  for (const [at, node, kind, fields] of steps) {
    const record = { node: nodeId(node), seq: 0, at, kind, ...fields };
    timeline.observe(record);
    ledger.observe(record);
  }
  return ledger;
}

const ASK: Step = [10, 'n1', 'request', { id: 0, args: null }];
const VIRTUAL: Step = [0, 'master', 'run', { clock: 'virtual' }];
const answer = (at: number, node: string, value: number): Step => [
  at,
  node,
  'answer',
  { id: 0, value },
];
const restart = (from: number, to: number): Step[] => [
  [from, 'master', 'gone', { id: 'n1' }],
  [to, 'master', 'back', { id: 'n1' }],
  [to, 'n1', 'resume', { since: to }],
];

const decide = (at: number, value: JsonObject): Step => [at, 'n1', 'decide', { value }];

describe('Ledger', () => {
  for (const [what, steps, fate, value, waiting] of [
    ["its scheduled time hasn't come yet", [], 'unsent', undefined, 1],
    ['it has no response', [ASK], 'open', undefined, 1],
    [
      'it gets two responses, and keeps the first',
      [ASK, answer(11, 'n1', 1), answer(12, 'n1', 2)],
      'answered',
      1,
      0,
    ],
    ['a different node responds', [ASK, answer(11, 'n2', 1)], 'answered', 1, 0],
    [
      'responses are recorded out of order, and keeps the earliest',
      [ASK, answer(12, 'n1', 2), answer(11, 'n2', 1)],
      'answered',
      1,
      0,
    ],
    [
      'the response record arrives before the request record',
      [answer(11, 'n2', 1), ASK],
      'answered',
      1,
      0,
    ],
    [
      'the target node responded before receiving it',
      [answer(9, 'n1', 1), ASK],
      'open',
      undefined,
      1,
    ],
    [
      "another node's wall clock puts the response before the request",
      [answer(9, 'n2', 1), ASK],
      'answered',
      1,
      0,
    ],
    [
      'the response precedes it in virtual time',
      [VIRTUAL, answer(9, 'n2', 1), ASK],
      'open',
      undefined,
      1,
    ],
    [
      'the target node has crashed permanently',
      [[5, 'master', 'gone', { id: 'n1' }]],
      'lost',
      undefined,
      1,
    ],
    ['only a Byzantine node responds', [ASK, answer(11, 'n3', 1)], 'open', undefined, 1],
    ['the target node restarts before responding', [ASK, ...restart(11, 12)], 'lost', undefined, 0],
    [
      "it's scheduled to arrive while the target node is restarting",
      restart(9, 11),
      'lost',
      undefined,
      0,
    ],
    [
      "it's scheduled to arrive just as the target node finishes restarting",
      restart(9, 10),
      'unsent',
      undefined,
      1,
    ],
    ['it arrives after a restart', [...restart(5, 6), ASK], 'open', undefined, 1],
    [
      'the target node responds after restarting',
      [ASK, ...restart(11, 12), answer(12, 'n1', 1)],
      'answered',
      1,
      0,
    ],
  ] as const) {
    it(`marks a request as "${fate}" when ${what}`, () => {
      const ledger = ledgerAfter(steps);
      const [request] = ledger.requests;
      const { unsent, open } = ledger.backlogOf(n1);
      expect([request?.fate, request?.answer?.value, unsent + open]).to.deep.equal([
        fate,
        value,
        waiting,
      ]);
    });
  }

  it('keeps the first decision and detects a changed value, ignoring key order', () => {
    const same = [decide(1, { a: 1, b: 2 }), decide(2, { b: 2, a: 1 })];
    expect(ledgerAfter(same).changedDecisionOf(n1)).to.equal(undefined);
    const changed = ledgerAfter([...same, decide(3, { a: 1 })]);
    expect([changed.decisionOf(n1)?.at, changed.changedDecisionOf(n1)?.at]).to.deep.equal([1, 3]);
  });
});
