/**
 * Tests runs that can't finish. Each must exit with 2 in bounded time, name the cause, save an `unknown` verdict in the
 * run folder, and leave no processes behind.
 */
import { mkdirSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, getPriority } from 'node:os';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import type { AgreementResult as Result } from '../../../pkg/kinds/agreement/result.ts';
import { verdictLine } from '../../../pkg/cli/view/summary.ts';
import { niceness } from '../../../pkg/lab/node/yield-to-master.ts';
import { cpuSlowdownFactor } from '../../support/processes/crowding.ts';
import { processEntry } from '../../support/processes/process-table.ts';
import { long, quickOrLong } from '../../support/effort.ts';
import { expectMentions, type Mention } from '../../support/facts.ts';
import {
  ProcessWorkspace,
  HANG_TIMEOUT_MS,
  fiveNodes,
  pidOf,
  readResult,
  readTrace,
  running,
  until,
  type Command,
} from '../../support/processes/lab-process.ts';
import { isFree, occupyPort } from '../../support/network/ports.ts';
import { PROGRESS } from '../../support/texts.ts';

/**
 * How long a run may take to exit after an interrupt. It needs at most 1 s on an idle machine, and we allow twice that.
 */
const INTERRUPTED_MS = 2000;

/**
 * The maximum cluster size for the CPU overload test. On a machine with enough cores for this many nodes, the nodes
 * keep their normal priority.
 */
const LARGE_SCALE_MAX = 40;

/** A run that lasts until it's interrupted. It counts rounds, because the nodes can agree exactly after just two. */
const ENDLESS = {
  agreement: { model: 'async-crash', rule: 'mean', f: 1, epsilon: 1e-9, stop: { after: 100 } },
  network: { delayMs: 300 },
};

describe("a TCP run that's interrupted or hits an error", () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
  });
  afterEach(() => bench.clear());

  const start = (changes: Readonly<Record<string, object>>, ...options: string[]): Command => {
    const file = bench.experiment('test.yaml', fiveNodes(changes));
    return bench.lab('run', ['--config', file, '--out', 'out', ...options]);
  };

  /** Asserts exit code 2, an `unknown` verdict, the given cause, and no leftover processes or listening port. */
  async function expectUnknown(run: Command, ...cause: readonly Mention[]): Promise<Result> {
    expect(await run.end(), run.transcript()).to.deep.equal({ code: 2, signal: null });
    const result = readResult(bench.path('out'));
    expect(result.verdict).to.equal('unknown');
    expectMentions(result.cause, ...cause);
    expect(result.timing.runMs).to.be.at.least(0);
    expect(result.timing.startupMs).to.be.at.least(0);
    expect(run.stdout).to.include(result.cause);
    expect(running(run)).to.deep.equal([]);
    const listening = PROGRESS.listening.exec(run.stdout);
    if (listening !== null) {
      const [, ip = '', port = ''] = listening;
      expect(await isFree(ip, Number(port))).to.equal(true);
    }
    return result;
  }

  async function expectPromptEnd(run: Command, signal: NodeJS.Signals): Promise<void> {
    const pressedAt = performance.now();
    run.kill(signal);
    await expectUnknown(run, signal);
    expect(performance.now() - pressedAt).to.be.below(INTERRUPTED_MS * cpuSlowdownFactor());
  }

  it('exits promptly on Ctrl-C while the nodes are starting', async () => {
    const run = start(ENDLESS);
    await run.said(PROGRESS.listening);
    await expectPromptEnd(run, 'SIGINT');
    expect(readTrace(bench.path('out')).map(({ kind }) => kind)).to.deep.equal(['run', 'end']);
  });

  // The quick suite tests only SIGTERM, because a separate test checks that `listenForInterrupt()` handles all three
  // signals.
  for (const signal of quickOrLong(
    ['SIGTERM'] as const,
    ['SIGINT', 'SIGTERM', 'SIGHUP'] as const,
  )) {
    it(`exits promptly on ${signal} and keeps the partial trace`, async () => {
      const run = start(ENDLESS);
      await run.said(PROGRESS.round(1));
      await expectPromptEnd(run, signal);
      const trace = readTrace(bench.path('out'));
      expect(trace.at(0)).to.include({ kind: 'run' });
      expect(trace.at(-1)).to.include({ kind: 'end', orderly: false });
      expect(trace.filter(({ kind }) => kind === 'round')).to.have.length.above(5);
    });
  }

  it('still prints the --json result after Ctrl-C', async () => {
    const run = start(ENDLESS, '--json', '--quiet');
    await until('the trace begins', () => existsSync(bench.path('out', 'trace.jsonl')));
    run.kill('SIGINT');
    const result = await run.result();
    expect(await run.ended).to.deep.equal({ code: 2, signal: null });
    expect(result.verdict).to.equal('unknown');
    expectMentions(result.cause, 'SIGINT');
  });

  it('exits and kills its nodes on a second Ctrl-C', async () => {
    const run = start(ENDLESS);
    await run.said(PROGRESS.round(1));
    // Pause a node to leave time for the second Ctrl-C. The shutdown then waits at least 0.3 s for that node's message
    // counts.
    process.kill(pidOf(run, 'n2'), 'SIGSTOP');
    run.kill('SIGINT');
    await run.said(PROGRESS.ending);
    run.kill('SIGINT');
    expect(await run.end()).to.deep.equal({ code: 2, signal: null });
    await until('all nodes are dead', () => running(run).length === 0);
    expect(readResult(bench.path('out')).verdict).to.equal('unknown');
  });

  long(
    "lowers the nodes' priority when they would overload the CPU, and still responds to Ctrl-C",
    async () => {
      const processors = availableParallelism();
      const count = Math.min(8 * processors + 1, LARGE_SCALE_MAX);
      const run = start({
        ...ENDLESS,
        nodes: { count, inputs: { uniform: { min: 0, max: 1 } } },
      });
      await run.said(PROGRESS.round(1));
      const nice = niceness(getPriority(run.pid), count, processors);
      expect(getPriority(pidOf(run, 'n3'))).to.equal(nice);
      run.kill('SIGINT');
      await expectUnknown(run, 'SIGINT');
    },
  );

  it('times out after master.runMs and lists the nodes that it was waiting for', async () => {
    const network = { delayMs: 60_000 };
    const run = start({ network, master: { runMs: 500 } });
    const result = await expectUnknown(run, 500, 'n1', 'n2', 'n3', 'n4', 'n5');
    // Each node appears twice: once in the list of pending nodes, and once with its last known status.
    expect(result.cause.match(/\bn[1-5]\b/g)).to.have.length(10);
    expect(result.timing.runMs).to.be.within(490, 490 + HANG_TIMEOUT_MS);
  });

  it("reports the address when the master's port is already in use", async () => {
    const taken = await occupyPort();
    const run = start({ master: { ip: '127.0.0.1', port: taken.port } });
    const address = `127.0.0.1:${taken.port}`;
    const result = await expectUnknown(run, address);
    expectMentions(verdictLine(result), address);
    await taken.close();
  });

  it("reports the node and address when a node's port is already in use", async () => {
    const taken = await occupyPort();
    const inputs = [0, 1, 2];
    const nodes = inputs.map((input) => ({ input, port: input === 1 ? taken.port : 0 }));
    const agreement = { model: 'async-crash', rule: 'select', f: 1, epsilon: 0.001 };
    const run = start({ nodes, agreement });
    await expectUnknown(run, 'n2', `127.0.0.1:${taken.port}`);
    await taken.close();
  });

  it('reports the node and signal when a node is killed during startup', async () => {
    writeFileSync(bench.path('kill.cjs'), KILL_N3);
    const file = bench.experiment('test.yaml', fiveNodes(ENDLESS));
    const env = { NODE_OPTIONS: `--require ${bench.path('kill.cjs')}` };
    const run = bench.lab('run', ['--config', file, '--out', 'out'], { env });
    await expectUnknown(run, 'n3', 'SIGKILL');
  });

  it("reports the node and error when a node can't be launched", async () => {
    mkdirSync(bench.path('out', 'logs', 'n2.log'), { recursive: true });
    await expectUnknown(start({}), 'n2', 'EISDIR');
  });

  long("still passes when the master's log can't be written", async () => {
    mkdirSync(bench.path('out', 'logs', 'master.log'), { recursive: true });
    const run = start({});
    expect(await run.end(), run.transcript()).to.deep.equal({ code: 0, signal: null });
  });

  it('prints the verdict, but exits with 2, when its folder is deleted mid-run', async () => {
    const run = start({ network: { delayMs: 100 } }, '--json');
    await run.said(PROGRESS.round(0));
    rmSync(bench.path('out'), { recursive: true });
    const result = await run.result();
    expect(await run.ended, run.transcript()).to.deep.equal({ code: 2, signal: null });
    expect(result.verdict).to.equal('pass');
    expectMentions(run.stderr, 'ERR_RUN_FOLDER', 'result.json');
    expect(running(run)).to.deep.equal([]);
  });

  it('exits with 70 and leaves no nodes running after an internal error', async () => {
    const bomb = bench.path('bomb.cjs');
    writeFileSync(bomb, THROW_WHEN_RUNNING);
    const file = bench.experiment('test.yaml', fiveNodes(ENDLESS));
    const env = { NODE_OPTIONS: `--require ${bomb}` };
    const run = bench.lab('run', ['--config', file, '--out', 'out'], { env });
    expect(await run.end(), run.transcript()).to.deep.equal({ code: 70, signal: null });
    expectMentions(run.stderr, 'a bug');
    await until('all nodes are dead', () => running(run).length === 0);
    expect(readResult(bench.path('out')).verdict).to.equal('unknown');
  });
});

/** A preload script that kills n3 before it can join. */
const KILL_N3 = `
if (/"node":{[^}]*"id":"n3"/.test(process.env.MURMURATION_INVITATION)) process.kill(process.pid, 'SIGKILL');`;

/** A preload script that throws an uncaught error as soon as the command prints that the run has started. */
const THROW_WHEN_RUNNING = `
if (process.argv[1].endsWith('run.js')) {
  const write = process.stdout.write;
  process.stdout.write = function (text, ...rest) {
    if (${PROGRESS.running}.test(text)) setImmediate(() => { throw new Error('a bug'); });
    return write.call(this, text, ...rest);
  };
}`;

/**
 * How long orphaned nodes may take to exit: 2 s waiting for the lost master, 1 s for their peer links to close, and 2 s
 * of slack.
 */
const orphansMs = (): number => 5000 * cpuSlowdownFactor();

describe('a master that is killed', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
  });
  afterEach(() => bench.clear());

  it('leaves an inconclusive result, and its nodes exit on their own', async () => {
    const file = bench.experiment('test.yaml', fiveNodes(ENDLESS));
    const run = bench.lab('run', ['--config', file, '--out', 'out']);
    const [, ip = '', port = ''] = await run.said(PROGRESS.listening);
    await run.said(PROGRESS.round(1));
    expect(running(run).filter(({ node }) => node !== '')).to.have.length(5);
    run.kill('SIGKILL');
    await until('all nodes have ended', () => running(run).length === 0, orphansMs());

    expect(await run.ended).to.deep.equal({ code: null, signal: 'SIGKILL' });
    expect(await isFree(ip, Number(port))).to.equal(true);
    const result = readResult(bench.path('out'));
    expect(result.verdict).to.equal('unknown');
    expectMentions(result.cause, 'master');
    const trace = readTrace(bench.path('out'));
    expect(trace[0]).to.include({ kind: 'run', version: 1 });
    expect(trace.filter(({ kind }) => kind === 'round')).to.have.length.above(5);
    for (const node of ['n1', 'n5']) {
      const log = readFileSync(bench.path('out', 'logs', `${node}.log`), 'utf8');
      // Accept either reason, because the node may first notice either the lost connection to the master or its parent
      // process's exit.
      expect(log).to.match(/"level":"error".*"why":".*\b(master|process)\b/);
    }
  });

  it("doesn't leave behind a node that the fault schedule had paused", async () => {
    const schedule = [{ fault: 'pause', nodes: ['n2'], atMs: 0, forMs: 60_000 }];
    const file = bench.experiment('test.yaml', fiveNodes({ ...ENDLESS, faults: { schedule } }));
    const run = bench.lab('run', ['--config', file, '--out', 'out']);
    await run.said(PROGRESS.running);
    const n2 = pidOf(run, 'n2');
    await until('n2 is stopped', () => processEntry(n2)?.isStopped === true);
    run.kill('SIGKILL');
    await until('all processes have ended', () => running(run).length === 0, orphansMs());
  });

  long("doesn't leave behind a node that was still starting up", async () => {
    const file = bench.experiment('test.yaml', fiveNodes(ENDLESS));
    const run = bench.lab('run', ['--config', file, '--out', 'out']);
    await until('n1 is launched', () => running(run).some(({ node }) => node === 'n1'));
    run.kill('SIGKILL');
    await run.ended;
    await until('all nodes have ended', () => running(run).length === 0, orphansMs());
    expect(readResult(bench.path('out')).verdict).to.equal('unknown');
  });
});
