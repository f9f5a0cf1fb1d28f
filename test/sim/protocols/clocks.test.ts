import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, search } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const verdictOf = async (name: string, set: Record<string, unknown> = {}) =>
  (
    await search(join(REPO_ROOT, `test/fixtures/searches/${name}.yaml`), {
      seed: 1,
      runs: 20,
      jobs: 1,
      shrink: false,
      set,
    })
  ).verdict;

describe('a check that reads a clock', () => {
  const inline = inlineProtocols();
  const runWith = (parts: string) =>
    run(inline(`export default { ${parts} };`, { protocol: { forMs: 100 } }));

  it('gets the time of its moment from Date.now(), unless the clocks differ', async () => {
    expect(await verdictOf('expiry')).to.equal('pass');
    expect(await verdictOf('expiry', { 'protocol.settings.bug': true })).to.equal('fail');
    expect(await verdictOf('expiry', { 'network.clockDrift': 0.01 })).to.equal('unknown');
  });

  it("gets the nodes' wall-clock time before a clock jumps", async () => {
    const source = `export default { state: () => ({ began: 0 }), start(node) { node.state.began = Date.now(); },
      invariants: { same: ({ at, nodes }) => at > 0 || nodes.every(({ state }) => state.began === Date.now()) } };`;
    const faults = { schedule: [{ fault: 'clock', nodes: ['n1'], atMs: 50, ms: 10 }] };
    const { checks } = await run(inline(source, { protocol: { forMs: 100 }, faults }));
    expect(checks.find(({ name }) => name === 'same')).to.include({ verdict: 'pass' });
  });

  it("can test a lease under drift with each node's own clock", async () => {
    expect(await verdictOf('drift')).to.equal('pass');
    expect(await verdictOf('drift', { 'network.clockDrift': 0.4 })).to.equal('fail');
  });

  it('gets the end of the run in a final check', async () => {
    const parts =
      'start() {}, checks: { end: ({ nodes }) => Date.now() === 100 && nodes[0].now === 100 }';
    expect((await runWith(parts)).verdict).to.equal('pass');
  });

  it('is inconclusive if it reads a recorded getter that depends on the time', async () => {
    const parts = `state: () => ({ get isEarly() { return Date.now() < 50; } }), start() {},
      invariants: { early: ({ nodes }) => nodes[0].state.isEarly }`;
    expect((await runWith(parts)).verdict).to.equal('unknown');
  });

  it('fails a simulated lease that ends 3 ms after its deadline', async () => {
    const parts = `start(node) { node.state.until = node.now + 50; node.after(53, 'end'); },
      timer(node) { node.state.until = 1000; },
      invariants: { ends: ({ nodes, at }) => at > 52.5 || nodes.every(({ state }) => at <= state.until) }`;
    expect((await runWith(parts)).verdict).to.equal('fail');
  });
});
