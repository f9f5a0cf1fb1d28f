/** TCP runs whose nodes fall behind. `busy.cjs` injects the lag, so these tests don't depend on the machine's load. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ProcessWorkspace } from '../../support/processes/lab-process.ts';
import { expect } from 'chai';
import { after, describe, it } from 'mocha';
import { REPO_ROOT } from '../../support/repository.ts';

const fixture = (name: string) => join(REPO_ROOT, 'test/fixtures/lag', name);

describe('a TCP run on a slow machine', () => {
  const bench = new ProcessWorkspace();
  after(() => bench.clear());

  async function runWith(delays: Record<string, string>, file: string, ...settings: string[]) {
    const env = { NODE_OPTIONS: `--require ${JSON.stringify(fixture('busy.cjs'))}`, ...delays };
    const args = [file, '--json', ...settings.flatMap((each) => ['--set', each])];
    const { verdict, checks, cause } = await bench.lab('run', args, { env }).result();
    return { verdict, details: [...checks.map(({ detail }) => detail), cause].join('\n') };
  }

  function experimentWith(name: string, source: string) {
    writeFileSync(bench.path(`${name}.mjs`), source);
    return bench.experiment(`${name}.yaml`, {
      experiment: 'protocol',
      protocol: { file: `./${name}.mjs`, forMs: 500 },
      nodes: { count: 2 },
    });
  }

  for (const [bug, expected] of [
    [false, 'pass'],
    [true, 'fail'],
  ]) {
    it(`waits for lagging nodes, so the bank example ${bug === true ? 'exposes its bug' : 'passes'} as it does in the simulator`, async () => {
      const { verdict, details } = await runWith(
        { LAG_MS: '50' },
        fixture('bank.yaml'),
        `protocol.settings.bug=${bug}`,
      );
      expect([verdict === 'pass', details.includes('off by 4')], details).to.deep.equal([
        expected === 'pass',
        bug,
      ]);
    });

    it(`is inconclusive and reports the lag if the nodes can't catch up (verdict without lag: ${expected})`, async () => {
      const { verdict, details } = await runWith(
        { LAG_MS: '250' },
        fixture('bank.yaml'),
        `protocol.settings.bug=${bug}`,
        'master.runMs=1500',
      );
      expect(verdict, details).to.equal('unknown');
      expect(details).to.match(/ran up to [\d.]+ m?s late/);
    });
  }

  it("still reports an invariant violation if the nodes can't catch up", async () => {
    const file = experimentWith(
      'broken',
      `export default {
      state: () => ({ ticks: 0 }),
      start(node) { node.state.ticks++; node.after(5, 'tick'); },
      timer(node) { node.state.ticks++; node.after(5, 'tick'); },
      invariants: { idle: ({ nodes }) => nodes.every(({ state }) => state.ticks === 0) },
    };`,
    );
    const { verdict, details } = await runWith({ LAG_MS: '100' }, file, 'master.runMs=1500');
    expect(verdict, details).to.equal('fail');
    expect(details).to.include("didn't finish");
  });

  for (const [what, isDone] of [
    ['a timer firing', "name === 'phase' && ++node.state.phases > 2"],
    ['the clock advancing', 'node.now > 700'],
  ]) {
    it(`doesn't pass if its check holds only because of ${what} after the run's planned end`, async () => {
      const file = experimentWith(
        'overrun',
        `export default {
        state: () => ({ phases: 0, done: false }),
        start(node) { node.after(10, 'tick'); node.after(200, 'phase'); },
        timer(node, name) { node.state.done ||= ${isDone}; node.after(name === 'tick' ? 10 : 200, name); },
        checks: { done: ({ nodes }) => nodes.every(({ state }) => state.done) },
      };`,
      );
      const { verdict, details } = await runWith({ LAG_MS: '20' }, file);
      expect(verdict, details).not.to.equal('pass');
    });
  }

  for (const [wanted, wrong] of [
    [1, 'fail'],
    [0, 'pass'],
  ]) {
    it(`doesn't wrongly ${wrong} if a slow handler sends after the planned end`, async () => {
      const file = experimentWith(
        'slow',
        `export default {
        state: () => ({ got: 0 }),
        start(node) { let x = 0; for (let i = 0; i < 5e7; i++) x = (x * 31 + i) | 0; node.broadcast(x); },
        message(node) { node.state.got++; },
        checks: { got: ({ nodes }) => nodes.every(({ state }) => state.got === ${wanted}) },
      };`,
      );
      const { verdict, details } = await runWith(
        {},
        file,
        'protocol.forMs=50',
        'network.delayMs=5',
      );
      expect(verdict, details).not.to.equal(wrong);
    });
  }

  it('passes with a correct protocol that never becomes quiescent', async () => {
    const { verdict, details } = await runWith(
      { LAG_MS: '20' },
      fixture('rally.yaml'),
      'protocol.forMs=300',
      'master.runMs=1500',
    );
    expect(verdict, details).to.equal('pass');
  });

  it("doesn't let a timer fire after settleMs while it waits for late work", async () => {
    const { verdict, details } = await runWith({ LAG_MS: '30' }, fixture('settle.yaml'));
    expect(verdict, details).not.to.equal('pass');
  });

  it('passes a protocol that keeps its nodes busy, without waiting for it to catch up', async () => {
    const { verdict, details } = await runWith(
      {},
      fixture('window.yaml'),
      'protocol.checks=./window-checks.mjs',
    );
    expect(verdict, details).to.equal('pass');
    expect(details).to.include('kept its nodes busy');
  });

  it('ends early with a verdict if its trace is about to fill the heap', async () => {
    const env = { NODE_OPTIONS: '--max-old-space-size=64' };
    const { verdict, details } = await runWith(env, fixture('fast.yaml'), 'protocol.settings.n=-1');
    expect(verdict, details).to.equal('unknown');
    expect(details).to.include('--max-old-space-size');
  });

  it("waits for a restart that's scheduled just before the run ends", async () => {
    const { verdict, details } = await runWith({ LAG_MS: '50' }, fixture('forget.yaml'));
    expect(verdict, details).to.equal('fail');
    expect(details).to.include('n2 forgot');
  });

  it("doesn't mistake a planned overload for lag", async () => {
    const file = experimentWith(
      'heartbeats',
      `export default {
      state: () => ({ heard: 0 }),
      start(node) { node.after(100, 'beat'); },
      timer(node) { node.broadcast('beat'); node.after(100, 'beat'); },
      message(node) { node.state.heard++; },
      checks: { heard: ({ nodes }) => nodes.every(({ state }) => state.heard >= 10) },
    };`,
    );
    const { verdict, details } = await runWith(
      // This outlasts the overloaded node's 1 ms break.
      { LAG_MS: '2' },
      file,
      'protocol.forMs=2200',
      'faults.schedule=[{fault: burn, nodes: [n2], atMs: 500, forMs: 1000}]',
    );
    expect(verdict, details).to.equal('pass');
  });

  it("doesn't mistake a slow boot for a crash", async () => {
    const { verdict, details } = await runWith({ BOOT_MS: '2200' }, fixture('quick-restart.yaml'));
    expect(verdict, details).to.equal('pass');
  });

  it('never fires a timer early', async () => {
    const { verdict, details } = await runWith({}, fixture('lease.yaml'));
    expect(verdict, details).to.equal('pass');
  });

  it('reports the line of an endless loop, even if the loop catches errors', async () => {
    const file = experimentWith(
      'endless',
      `export default {
      start(node) {
        while (node.self === 'n1') try { for (;;); } catch {}
      },
    };`,
    );
    const { verdict, details } = await runWith({}, file);
    expect(verdict, details).to.equal('fail');
    expect(details).to.include('endless.mjs:3');
  });
});
