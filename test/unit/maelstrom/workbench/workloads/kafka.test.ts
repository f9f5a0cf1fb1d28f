import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Body } from '../../../../../pkg/maelstrom/message.ts';
import { printEdn } from '../../../../../pkg/maelstrom/workbench/report/edn.ts';
import { logs } from '../../../../support/maelstrom/programs.ts';
import { nodeNames, simulate, type NodeProgram } from '../../../../support/maelstrom/session.ts';

const SETTINGS = {
  workload: 'kafka',
  nodes: nodeNames(1),
  concurrency: 2,
  rate: 200,
  timeLimitMs: 20_000,
};

/** A log server that applies every request but responds to some with an error. */
function refusing(errorFor: (body: Body, request: number) => number | undefined): NodeProgram {
  const program = logs();
  let requests = 0;
  return (node) =>
    program({
      ...node,
      reply: (request, body) => {
        const code = errorFor(request.body, requests++);
        node.reply(request, code === undefined ? body : { type: 'error', code, text: 'no' });
      },
    });
}

describe('the Kafka workload @slow', () => {
  it('records a definite error as a failure and keeps using the same client process', () => {
    const { results, session } = simulate(
      refusing(() => 10),
      SETTINGS,
    );
    expect(results['valid?']).to.equal(false);
    const { history } = session.history;
    for (const f of ['assign', 'poll', 'send']) {
      const ends = history.filter((op) => op.f === f && op.type !== 'invoke' && !op.final);
      expect(new Set(ends.map(({ type }) => type)), f).to.deep.equal(new Set(['fail']));
    }
    const crashes = history.filter(({ f, type }) => f === 'crash' && type === 'info');
    const processes = new Set(history.map(({ process }) => process));
    expect(processes.size).to.be.at.most(SETTINGS.concurrency + crashes.length);
  });

  it('reports G1a when a message appears in the log after its send definitely failed', () => {
    const program = refusing(({ type }, i) => (type === 'send' && i % 7 === 0 ? 14 : undefined));
    const { results } = simulate(program, SETTINGS);
    expect(results['workload']).to.have.nested.property('G1a.count').that.is.above(10);
    expect(results['valid?']).to.equal(false);
  });

  it('records a poll as failed when its offset commit fails, without reporting an anomaly', () => {
    const program = refusing(({ type }, i) =>
      type === 'commit_offsets' && i % 5 === 0 ? [11, 13][i % 2] : undefined,
    );
    const { results, session } = simulate(program, SETTINGS);
    const failed = session.history.history.filter(({ f, type }) => f === 'poll' && type === 'fail');
    expect(failed.length).to.be.above(20);
    expect(results['workload'], printEdn(results)).to.include({ 'valid?': true });
  });

  it('picks exactly one log in about two-thirds of its "assign" operations', () => {
    const { session } = simulate(logs(), { ...SETTINGS, rate: 1000 });
    const assigned = session.history.history
      .filter(({ f, type, final }) => f === 'assign' && type === 'invoke' && !final)
      .map(({ value }) => (value as readonly string[]).length);
    // One in 64 operations is an `assign`. The fraction of those that name a single log has a mean of 2/3 and a
    // standard deviation of 0.03.
    expect(assigned.length).to.be.within(230, 400);
    const single = assigned.filter((length) => length === 1).length / assigned.length;
    expect(single).to.be.within(0.55, 0.8);
  });

  it("starts each client's first poll of a log at offset 0, regardless of committed offsets", () => {
    const { session } = simulate(logs(), SETTINGS);
    const polled = new Map<string, unknown>();
    for (const { kind, message } of session.recorder.journal()) {
      if (kind !== 'send' || message.body.type !== 'poll') continue;
      for (const [key, offset] of Object.entries(message.body['offsets'] as object)) {
        const reader = `${message.src} ${key}`;
        if (!polled.has(reader)) polled.set(reader, offset);
      }
    }
    expect(polled.size).to.be.above(20);
    expect(new Set(polled.values())).to.deep.equal(new Set([0]));
  });
});
