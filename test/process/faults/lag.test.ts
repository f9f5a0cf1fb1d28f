/** TCP runs whose nodes fall behind. `busy.cjs` injects the lag, so these tests don't depend on the machine's load. */
import { writeFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { long, longIf } from '../../support/effort.ts';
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
    const { verdict, summary, checks, cause } = await bench.lab('run', args, { env }).result();
    return { verdict, summary, details: [...checks.map(({ detail }) => detail), cause].join('\n') };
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
    longIf(!bug)(
      `waits for lagging nodes, so the bank example ${bug === true ? 'exposes its bug' : 'passes'} as it does in the simulator`,
      async () => {
        const { verdict, details } = await runWith(
          { LAG_MS: '50' },
          fixture('bank.yaml'),
          `protocol.settings.bug=${bug}`,
        );
        expect([verdict === 'pass', details.includes('off by 4')], details).to.deep.equal([
          expected === 'pass',
          bug,
        ]);
      },
    );

    longIf(!bug)(
      `is inconclusive and reports the lag if the nodes can't catch up (verdict without lag: ${expected})`,
      async () => {
        const { verdict, details } = await runWith(
          { LAG_MS: '250' },
          fixture('bank.yaml'),
          `protocol.settings.bug=${bug}`,
          'master.runMs=1500',
        );
        expect(verdict, details).to.equal('unknown');
        expect(details).to.match(/ran up to [\d.]+ m?s late/);
      },
    );
  }

  long("still reports an invariant violation if the nodes can't catch up", async () => {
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
    longIf(what === 'the clock advancing')(
      `doesn't pass if its check holds only because of ${what} after the run's planned end`,
      async () => {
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
      },
    );
  }

  for (const [wanted, wrong] of [
    [1, 'fail'],
    [0, 'pass'],
  ]) {
    longIf(wrong === 'fail')(
      `doesn't wrongly ${wrong} if a slow handler sends after the planned end`,
      async () => {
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
      },
    );
  }

  long('passes with a correct protocol that never becomes quiescent', async () => {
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

  long(
    'passes a protocol that keeps its nodes busy, without waiting for it to catch up',
    async () => {
      const { verdict, details } = await runWith(
        {},
        fixture('window.yaml'),
        'protocol.checks=./window-checks.mjs',
      );
      expect(verdict, details).to.equal('pass');
      expect(details).to.include('kept its nodes busy');
    },
  );

  long('ends early with a verdict if its trace is about to fill the heap', async () => {
    const env = { NODE_OPTIONS: '--max-old-space-size=64' };
    const { verdict, details } = await runWith(env, fixture('fast.yaml'), 'protocol.settings.n=-1');
    expect(verdict, details).to.equal('unknown');
    expect(details).to.include('--max-old-space-size');
  });

  for (const [late, delays] of Object.entries({
    'the nodes are': { LAG_MS: '50' },
    'the master is': { MASTER_LAG_MS: '60' },
  }))
    longIf(late === 'the master is')(
      `waits for a restart that's scheduled just before the run ends, if ${late} late`,
      async () => {
        const { verdict, details } = await runWith(
          delays,
          fixture('forget.yaml'),
          'faults.schedule[0].forMs=148',
        );
        expect(verdict, details).to.equal('fail');
        expect(details).to.include('n2 forgot');
      },
    );

  long("doesn't mistake a planned overload for lag", async () => {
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

  long("doesn't mistake a slow boot for a crash", async () => {
    const { verdict, details } = await runWith({ BOOT_MS: '2200' }, fixture('quick-restart.yaml'));
    expect(verdict, details).to.equal('pass');
  });

  long('never fires a timer early', async () => {
    const { verdict, details } = await runWith({}, fixture('lease.yaml'));
    expect(verdict, details).to.equal('pass');
  });

  it('passes the starter protocol despite lag and a crash, says how late it was, and rechecks the same', async () => {
    const { verdict, summary } = await runWith(
      { LAG_MS: '20' },
      join(REPO_ROOT, 'examples/protocol/start.yaml'),
      'seed=3',
    );
    expect(verdict, summary).to.equal('pass');
    expect(summary).to.match(/\d m?s late/);
    expect(
      await bench.lab('murmuration', ['report', 'runs/latest', '--check', '--json']).result(),
    ).to.include({ verdict, summary });
  });

  long("doesn't fail a timeout that only lag makes too short", async () => {
    const late = await runWith({ LAG_MS: '40' }, fixture('minimum.yaml'));
    expect(late.verdict, late.details).not.to.equal('fail');
  });

  it('fails a timeout that is too short without lag', async () => {
    const short = await runWith({ LAG_MS: '15' }, fixture('minimum.yaml'), 'network.delayMs=300');
    expect(short.verdict, short.details).to.equal('fail');
  });

  for (const LAG_MS of ['', '80'])
    longIf(LAG_MS === '')(
      `runs a program again only if it says so (${LAG_MS || 0} ms of lag)`,
      async () => {
        const JOURNAL = bench.path(`journal${LAG_MS}.log`);
        const { verdict, details } = await runWith({ JOURNAL, LAG_MS }, fixture('journal.yaml'));
        expect(verdict, details).to.equal('pass');
        expect(readFileSync(JOURNAL, 'utf8')).to.equal(
          'started\n'.repeat(/simulated too.*late/.test(details) ? 6 : 3),
        );
      },
    );

  for (const [problem, action] of [
    ["couldn't run", 'sys.exit(1)'],
    // The program's parent is the shell that reports its exit status.
    ['ran out of memory', 'os.system(f"kill -ABRT $(ps -o ppid= -p {os.getppid()})")'],
  ] as const)
    longIf(problem === "couldn't run")(
      `keeps a late pass if the simulation ${problem}`,
      async () => {
        const JOURNAL = bench.path(problem);
        writeFileSync(JOURNAL, '');
        // The journal has lines only once the TCP run is over.
        const source = readFileSync(fixture('journal.py'), 'utf8').replace(
          '    effects = []',
          `$&
    if '"init"' in line and os.path.getsize(os.environ["JOURNAL"]):
        ${action}`,
        );
        const file = bench.experiment('once.yaml', {
          experiment: 'protocol',
          protocol: { program: ['python3', './once.py'], resimulate: true },
          nodes: { count: 1 },
        });
        writeFileSync(
          bench.path('once.py'),
          source.replace('        effects = [{', '        import time; time.sleep(0.1)\n$&'),
        );
        const { verdict, details } = await runWith({ JOURNAL }, file);
        expect(verdict, details).to.equal('pass');
        expect(details).to.include(problem);
      },
    );

  it('delivers messages to self without delay', async () => {
    expect((await runWith({}, fixture('drain.yaml'))).verdict).to.equal('pass');
  });

  long("doesn't pass an endless chain of messages to self", async () => {
    const { verdict, details } = await runWith({}, fixture('forward.yaml'));
    expect(verdict, details).to.equal('unknown');
    expect(details).to.include('failed in the simulator').and.include('sent itself');
  });
});
