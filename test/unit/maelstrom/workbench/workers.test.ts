import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Body } from '../../../../pkg/maelstrom/message.ts';
import type { Op } from '../../../../pkg/maelstrom/workbench/history.ts';
import { expectMentions } from '../../../support/facts.ts';
import { nodeNames, simulate, type NodeProgram } from '../../../support/maelstrom/session.ts';

const MS = 1e6;

/** Runs one worker against one node, for 2 s by default, and returns the history. */
function alone(workload: string, program: NodeProgram, timeLimitMs = 2000): readonly Op[] {
  const settings = { workload, nodes: nodeNames(1), concurrency: 1, recoveryMs: 0, timeLimitMs };
  return simulate(program, settings).session.history.history;
}

/** Acknowledges `topology` and uses `body` to reply to every other request. */
function answering(body: (type: string) => Body): NodeProgram {
  return (node) => (message) => {
    const { type } = message.body;
    node.reply(message, type === 'topology' ? { type: 'topology_ok' } : body(type));
  };
}

const error = (code: number) => answering(() => ({ type: 'error', code, text: 'no' }));
const silent: NodeProgram = (node) => (message) => {
  if (message.body.type === 'topology') node.reply(message, { type: 'topology_ok' });
};

/** Returns the distinct outcomes for each kind of operation. */
function endings(history: readonly Op[]): Record<string, string[]> {
  const byF: Record<string, Set<string>> = {};
  for (const { f, type } of history) if (type !== 'invoke') (byF[f] ??= new Set()).add(type);
  return Object.fromEntries(Object.entries(byF).map(([f, types]) => [f, [...types]]));
}

describe('a worker', () => {
  for (const [what, workload, program, expected] of [
    ['a definite error as "fail"', 'broadcast', error(11), { broadcast: ['fail'], read: ['fail'] }],
    [
      'an indefinite error as "info" for a write and as "fail" for a read',
      'broadcast',
      error(13),
      { broadcast: ['info'], read: ['fail'] },
    ],
    [
      'an unknown error code as "info" for a write and as "fail" for a read',
      'broadcast',
      error(1234),
      { broadcast: ['info'], read: ['fail'] },
    ],
    [
      'a definite error as "info" when the workload ignores error codes',
      'g-set',
      error(11),
      { add: ['info'], read: ['info'] },
    ],
    [
      'a malformed reply as "info"',
      'g-set',
      answering(() => ({ type: 'nonsense' })),
      { add: ['info'], read: ['info'] },
    ],
  ] as const) {
    it(`records ${what}`, () => {
      expect(endings(alone(workload, program))).to.deep.equal(expected);
    });
  }

  it('times out a request after five seconds and continues as a new process with a new client', () => {
    const { session } = simulate(silent, {
      workload: 'g-set',
      nodes: nodeNames(2),
      concurrency: 3,
      recoveryMs: 0,
      timeLimitMs: 12_000,
    });
    const { history } = session.history;
    const first = history.filter(({ process }) => process === 1);
    expect(first.map(({ type }) => type)).to.deep.equal(['invoke', 'info']);
    expect((first[1]?.time ?? 0) - (first[0]?.time ?? 0)).to.equal(5000 * MS);
    expect(first[1]?.error).to.deep.equal(['timeout']);
    // With three workers, process 1 continues as process 4, 7, and so on, and always talks to n1.
    const own = history.filter(({ process }) => Number(process) % 3 === 1);
    expect(new Set(own.map(({ node }) => node))).to.deep.equal(new Set(['n1']));
    expect([...new Set(own.map(({ process }) => process))]).to.deep.equal([1, 4, 7, 10]);
    const clients = session.recorder
      .journal()
      .filter(({ message: { body } }) => body.type === 'add' || body.type === 'read')
      .map(({ message }) => message.src);
    expect(new Set(clients).size).to.equal(history.filter(({ type }) => type === 'invoke').length);
  });

  it('keeps its client after a timeout when the workload allows client reuse', () => {
    const { session } = simulate(silent, {
      workload: 'unique-ids',
      nodes: nodeNames(1),
      concurrency: 1,
      timeLimitMs: 12_000,
    });
    const requests = session.recorder
      .journal()
      .filter(({ kind, message }) => kind === 'send' && message.body.type === 'generate');
    expect(requests.map(({ message }) => message.src)).to.deep.equal(['c2', 'c2', 'c2']);
    expect(requests.map(({ message }) => message.body.msg_id)).to.deep.equal([1, 2, 3]);
  });

  it('records a malformed-reply error that shows the expected format', () => {
    const extra = answering((type) => ({ type: `${type}_ok`, extra: 1 }));
    const history = alone('unique-ids', extra, 500);
    const [kind, told] = (history[1]?.error ?? []) as readonly string[];
    expect(kind).to.equal('malformed-reply');
    expectMentions(told ?? '', 'generate_ok', 'id', '{"type": "generate_ok", "id": any}');
  });

  it("doesn't send a burst of requests to catch up after a stall", () => {
    // The node ignores the first request, which blocks the only worker for 5 s. At 100 operations per second, the
    // worker falls 500 operations behind.
    let held = false;
    const { session } = simulate(
      (node) => (message) => {
        if (message.body.type !== 'generate') return;
        if (held) node.reply(message, { type: 'generate_ok', id: 1 });
        held = true;
      },
      {
        workload: 'unique-ids',
        nodes: nodeNames(1),
        concurrency: 1,
        rate: 100,
        timeLimitMs: 6000,
      },
    );
    const after = session.history.history.filter(({ type }) => type === 'invoke').length - 1;
    expect(after).to.be.within(70, 130);
  });

  it('stays idle until the time limit when the rate is 0', () => {
    const { session } = simulate(silent, { rate: 0, timeLimitMs: 3000 });
    expect(session.history.history).to.deep.equal([]);
    expect(session.scheduler.now).to.equal(3000);
  });
});
