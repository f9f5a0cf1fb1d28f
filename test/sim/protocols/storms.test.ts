import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, search } from '../../../pkg/lab/index.ts';
import { long } from '../../support/effort.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const FLOOD = 'test/fixtures/searches/flood.yaml';
const BUG = { 'protocol.settings.bug': true };

describe('a message storm', () => {
  const folder = temporaryFolders();
  function experimentWith(members: string, protocol = {}) {
    const file = join(folder(), 'protocol.mjs');
    writeFileSync(
      file,
      `const times = (n, act) => { while (n-- > 0) act(); }; export default { ${members} };`,
    );
    return {
      experiment: 'protocol',
      engine: 'sim',
      seed: 1,
      nodes: { count: 5 },
      protocol: { file, forMs: 100, twice: false, ...protocol },
    } as const;
  }

  const crowd = (isLoud: string) => ({
    ...experimentWith(`start: (node) => ${isLoud} && node.broadcast(0), message() {}`),
    nodes: { count: 2500 },
  });

  it('fails early if an invariant is already broken', async () => {
    const { verdict, traffic } = await run(FLOOD, { engine: 'sim', seed: 1, set: BUG });
    expect(verdict).to.equal('fail');
    expect(traffic.sent).to.be.below(50_000);
  });

  long('shrinks to a test case without a storm', async () => {
    expect((await search(FLOOD, { seed: 1, set: BUG })).failure!.experiment.nodes).to.include({
      count: 2,
    });
  });

  it('otherwise ends a search as unknown, and names the setting', async () => {
    const storm = experimentWith(
      'start: (node) => node.broadcast(0), message: (node) => times(100, () => node.broadcast(0))',
    );
    const { runs, gaps } = await search(storm, { jobs: 1, fast: true });
    expect(runs).to.deep.equal({ pass: 0, fail: 0, unknown: 1 });
    expect(String(gaps)).to.include('protocol.sendsMax');
  });

  it('ends at once if thousands of nodes start with a broadcast', async () => {
    const { verdict, cause, traffic } = await run(crowd('true'));
    expect([verdict, traffic.sent]).to.deep.equal(['unknown', 32 * 2499]);
    expect(cause).to.include('a few peers').and.include('protocol.sendsMax');
  });

  long("isn't expected if only a few of them do", async () => {
    expect((await run(crowd("node.id.endsWith('00')"))).verdict).to.equal('pass');
  });

  long('ends sooner if its messages are large', async () => {
    const { verdict, traffic } = await run(
      experimentWith(`start: (node) => node.broadcast('x'.repeat(100_000)),
        message: (node, text) => node.peers.forEach((peer) => node.send(peer, peer + text.slice(2)))`),
    );
    expect(verdict).to.equal('unknown');
    expect(traffic.sent).to.be.below(20_000);
  });

  it('can consist of steps that keep growing, unless the user allows that', async () => {
    const members = `start: (node) => node.id === 'n1' && node.send('n2', 1),
      message(node, n, from) { times(n, () => node.emit('e')); if (n < 30_000) node.send(from, 3 * n); }`;
    expect((await run(experimentWith(members))).verdict).to.equal('unknown');
    expect((await run(experimentWith(members, { sendsMax: 100 }))).verdict).to.equal('pass');
  });

  it("isn't a finite burst, or a timer that's often reset", async () => {
    const burst =
      'start: (node) => times(2000, () => node.broadcast(0)), message() {}, invariants: { fine: () => true }';
    const resets =
      "start: (node) => node.broadcast(0), message: (node) => times(30_000, () => node.after(1000, 't')), timer() {}";
    for (const members of [burst, resets])
      expect((await run(experimentWith(members))).verdict).to.equal('pass');
  });

  long("isn't a long run with a watchdog", async () => {
    expect((await run('test/fixtures/searches/watchdog.yaml')).verdict).to.equal('pass');
  });
});
