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

/** Logs that answer some requests with an error, after they have done what was asked. */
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

describe('a client of logs @slow', () => {
  it('counts a definite error as a failure, and goes on', () => {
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

  it('finds a message that was refused for good and is there all the same', () => {
    const program = refusing(({ type }, i) => (type === 'send' && i % 7 === 0 ? 14 : undefined));
    const { results } = simulate(program, SETTINGS);
    expect(results['workload']).to.have.nested.property('G1a.count').that.is.above(10);
    expect(results['valid?']).to.equal(false);
  });

  it('polls the same messages again when their offsets could not be committed', () => {
    const program = refusing(({ type }, i) =>
      type === 'commit_offsets' && i % 5 === 0 ? [11, 13][i % 2] : undefined,
    );
    const { results, session } = simulate(program, SETTINGS);
    const failed = session.history.history.filter(({ f, type }) => f === 'poll' && type === 'fail');
    expect(failed.length).to.be.above(20);
    expect(results['workload'], printEdn(results)).to.include({ 'valid?': true });
  });

  it('assigns one log at a time, and those with unseen messages now and then', () => {
    const { session } = simulate(logs(), { ...SETTINGS, rate: 1000 });
    const assigned = session.history.history
      .filter(({ f, type, final }) => f === 'assign' && type === 'invoke' && !final)
      .map(({ value }) => (value as readonly string[]).length);
    // One of 64 operations. Two thirds of them have one log, with a standard deviation of 0.03.
    expect(assigned.length).to.be.within(230, 400);
    const single = assigned.filter((length) => length === 1).length / assigned.length;
    expect(single).to.be.within(0.55, 0.8);
  });

  it('begins to read a log at offset 0, whatever was committed', () => {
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
