/** Verdicts and advice for runs in which requests get no response or nodes never decide. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Finding } from '../../../pkg/checkers/check.ts';
import { run, search, type Result } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { expectMentions } from '../../support/facts.ts';

function findingOf({ checks }: Result, check: string): Finding {
  const finding = checks.find(({ name }) => name === check);
  if (finding === undefined) throw new Error(`The result has no check ${check}`);
  return finding;
}

/**
 * An unreplicated store on n1. Its repeating timer prevents quiescence, so the run times out if a request gets no
 * response.
 */
const SINGLE_COPY = `
function serve(node, request) {
  if (node.self !== 'n1') return node.send('n1', request);
  const { key, value } = request.args;
  if (request.name === 'write' && !node.settings.dropsWrites) node.state.store[key] = value;
  node.answer(request, request.name === 'write' || (node.state.store[key] ?? null));
}
const tick = (node) => node.after(1000, 'tick');
export default { state: () => ({ store: {} }), start: tick, timer: tick, request: serve, message: serve };`;

const LOAD = { rate: 20, forMs: 1000, operations: { read: 1, write: 1 } };

const partitioned = (fields: object = {}) => ({
  protocol: { load: { ...LOAD, clients: 3, timeoutMs: 100 }, ...fields },
  nodes: { count: 3 },
  master: { runMs: 120_000 },
  faults: { schedule: [{ fault: 'partition', nodes: ['n2'], atMs: 200, forMs: 500 }] },
});

describe('the linearizability check with unanswered requests', () => {
  const protocol = inlineProtocols();

  it('is inconclusive for a store that never responds', async () => {
    const result = await run(
      protocol('export default { request() {} };', { protocol: { forMs: 2000, load: LOAD } }),
    );
    expect(findingOf(result, 'linearizable')).to.include({ verdict: 'unknown', vacuous: true });
    expect(result.verdict).to.equal('unknown');
  });

  it('says how many of the requests got a response', async () => {
    const requests = Array.from({ length: 7 }, (_, i) => ({
      atMs: i,
      node: 'n1',
      name: 'write',
      args: { key: 'k', value: i },
    }));
    const code =
      'export default { request: (node, request) => request.id < 4 && node.answer(request, true) };';
    const finding = findingOf(
      await run(protocol(code, { protocol: { forMs: 100, requests } })),
      'linearizable',
    );
    expect(finding.verdict).to.equal('pass');
    expectMentions(finding.detail, 4, 7);
  });

  it('passes a correct store whose run timed out, while the termination check suggests resending', async () => {
    const result = await run(protocol(SINGLE_COPY, partitioned()));
    expect(findingOf(result, 'linearizable').verdict).to.equal('pass');
    const termination = findingOf(result, 'termination');
    expect(termination).to.include({ verdict: 'fail', code: 'unanswered' });
    expect(termination.advice).to.include('send them again').and.not.include('forMs');
    expect((await run(protocol(SINGLE_COPY, partitioned({ forMs: 2000 })))).verdict).to.equal(
      'pass',
    );
  });

  it('fails a broken store whose run timed out', async () => {
    const result = await run(
      protocol(SINGLE_COPY, partitioned({ settings: { dropsWrites: true } })),
    );
    expect(findingOf(result, 'termination').code).to.equal('unanswered');
    expect(findingOf(result, 'linearizable').verdict).to.equal('fail');
  });

  it("passes a correct store when it's the only check selected for simulation testing", async () => {
    const found = await search(protocol(SINGLE_COPY, partitioned()), {
      check: 'linearizable',
      runs: 5,
      jobs: 1,
    });
    expect(found).to.deep.include({ verdict: 'pass', runs: { pass: 5, fail: 0, unknown: 0 } });
  });
});

/** Ricart-Agrawala without a tie-break. Both nodes ask with the same ticket, so each waits for the other. */
const DEADLOCK = `
export default {
  state: () => ({ ticket: 1 }),
  start: (node) => node.broadcast({ ticket: node.state.ticket }),
  message(node, { ticket, isGrant }, from) {
    if (isGrant) node.decide();
    else if (ticket < node.state.ticket) node.send(from, { isGrant: true });
  },
};`;

describe('the advice to set protocol.forMs', () => {
  const protocol = inlineProtocols();

  it("isn't given for a deadlock, because the setting would hide the bug", async () => {
    const termination = findingOf(await run(protocol(DEADLOCK)), 'termination');
    expect(termination.verdict).to.equal('fail');
    expect(termination).not.to.have.property('advice');
    expect(termination.detail).not.to.include('forMs');
  });

  it("isn't given when a request goes unanswered in a fault-free run", async () => {
    const requests = [{ atMs: 0, node: 'n1', name: 'get' }];
    const result = await run(
      protocol('export default { request() {} };', { protocol: { requests } }),
    );
    const termination = findingOf(result, 'termination');
    expect(termination.verdict).to.equal('fail');
    expect(termination).not.to.have.property('advice');
  });

  it('is given if the protocol never calls decide()', async () => {
    const result = await run(
      protocol(`export default { start: (node) => node.broadcast('hi'), message() {} };`),
    );
    expectMentions(findingOf(result, 'termination').advice ?? '', 'protocol.forMs');
  });
});
