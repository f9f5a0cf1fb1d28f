/**
 * Runs that cannot come to their end: each ends in bounded time, with exit code 2 and a message that
 * names the cause, with the verdict `unknown` in the run folder, and with no process left behind.
 */
import { mkdirSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, getPriority } from 'node:os';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import type { AgreementResult as Result } from '../../../pkg/kinds/agreement/result.ts';
import { verdictLine } from '../../../pkg/cli/view/summary.ts';
import { niceness } from '../../../pkg/lab/node/yield-to-master.ts';
import { crowding } from '../../support/processes/crowding.ts';
import { processEntry } from '../../support/processes/process-table.ts';
import { tries } from '../../support/effort.ts';
import { expectTold, type Fact } from '../../support/facts.ts';
import {
  Bench,
  PATIENCE_MS,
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

/** An interrupted run ends within 1 s on an idle machine. */
const INTERRUPTED_MS = 2000;

/** On a machine with many processors so many nodes are no crowd, and stay as they are. */
const LARGE_SCALE_MAX = 40;

/** A run that goes on for minutes: every message takes 300 ms, and thousands of rounds are asked for. */
const ENDLESS = {
  agreement: { model: 'async-crash', rule: 'mean', f: 1, epsilon: 1e-9, stop: 'master' },
  network: { delayMs: 300 },
};

describe('a run that is interrupted', () => {
  let bench: Bench;
  beforeEach(() => {
    bench = new Bench();
  });
  afterEach(() => bench.clear());

  const start = (changes: Readonly<Record<string, object>>, ...options: string[]): Command => {
    const file = bench.experiment('test.yaml', fiveNodes(changes));
    return bench.lab('run', ['--config', file, '--out', 'out', ...options]);
  };

  /** Demands exit code 2, verdict unknown, the cause in words, no process and no listener left. */
  async function expectUnknown(run: Command, ...cause: readonly Fact[]): Promise<Result> {
    expect(await run.end(), run.transcript()).to.deep.equal({ code: 2, signal: null });
    const result = readResult(bench.path('out'));
    expect(result.verdict).to.equal('unknown');
    expectTold(result.cause, ...cause);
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
    expect(performance.now() - pressedAt).to.be.below(INTERRUPTED_MS * crowding());
  }

  it('by Ctrl-C while the nodes start', async () => {
    const run = start(ENDLESS);
    await run.said(PROGRESS.listening);
    await expectPromptEnd(run, 'SIGINT');
    expect(readTrace(bench.path('out')).map(({ kind }) => kind)).to.deep.equal(['run', 'end']);
  });

  // One is enough: `listenForInterrupt` listens to all of them, which has a test of its own.
  for (const signal of tries(['SIGTERM'] as const, ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)) {
    it(`by ${signal} while it runs`, async () => {
      const run = start(ENDLESS);
      await run.said(PROGRESS.round(1));
      await expectPromptEnd(run, signal);
      const trace = readTrace(bench.path('out'));
      expect(trace.at(0)).to.include({ kind: 'run' });
      expect(trace.at(-1)).to.include({ kind: 'end', orderly: false });
      expect(trace.filter(({ kind }) => kind === 'round')).to.have.length.above(5);
    });
  }

  it('by Ctrl-C with --json: the result is printed all the same', async () => {
    const run = start(ENDLESS, '--json', '--quiet');
    await until('the trace begins', () => existsSync(bench.path('out', 'trace.jsonl')));
    run.kill('SIGINT');
    const result = await run.result();
    expect(await run.ended).to.deep.equal({ code: 2, signal: null });
    expect(result.verdict).to.equal('unknown');
    expectTold(result.cause, 'SIGINT');
  });

  it('by Ctrl-C twice: it ends at once, and kills its nodes', async () => {
    const run = start(ENDLESS);
    await run.said(PROGRESS.round(1));
    // A stopped node keeps an interrupted run waiting for its accounts, for 0.3 s and more.
    process.kill(pidOf(run, 'n2'), 'SIGSTOP');
    run.kill('SIGINT');
    await run.said(PROGRESS.ending);
    run.kill('SIGINT');
    expect(await run.end()).to.deep.equal({ code: 2, signal: null });
    await until('all nodes are dead', () => running(run).length === 0);
    expect(readResult(bench.path('out')).verdict).to.equal('unknown');
  });

  it('by Ctrl-C while the nodes crowd the processors, which they leave to the master', async () => {
    const processors = availableParallelism();
    const count = Math.min(8 * processors + 1, LARGE_SCALE_MAX);
    const run = start({ ...ENDLESS, nodes: { count, inputs: { uniform: { min: 0, max: 1 } } } });
    await run.said(PROGRESS.round(1));
    const nice = niceness(getPriority(run.pid), count, processors);
    expect(getPriority(pidOf(run, 'n3'))).to.equal(nice);
    run.kill('SIGINT');
    await expectUnknown(run, 'SIGINT');
  });

  it('by its time: master.runMs', async () => {
    const network = { delayMs: 60_000 };
    const run = start({ network, master: { runMs: 500 } });
    const result = await expectUnknown(run, 500, 'n1', 'n2', 'n3', 'n4', 'n5');
    // They are named once as those that it waited for, and once with what is known of them.
    expect(result.cause.match(/\bn[1-5]\b/g)).to.have.length(10);
    expect(result.timing.runMs).to.be.within(490, 490 + PATIENCE_MS);
  });

  it('by a port that is taken: the master', async () => {
    const taken = await occupyPort();
    const run = start({ master: { ip: '127.0.0.1', port: taken.port } });
    const address = `127.0.0.1:${taken.port}`;
    const result = await expectUnknown(run, address);
    expectTold(verdictLine(result), address);
    await taken.close();
  });

  it('by a port that is taken: a node', async () => {
    const taken = await occupyPort();
    const inputs = [0, 1, 2];
    const nodes = inputs.map((input) => ({ input, port: input === 1 ? taken.port : 0 }));
    const agreement = { model: 'async-crash', rule: 'select', f: 1, epsilon: 0.001 };
    const run = start({ nodes, agreement });
    await expectUnknown(run, 'n2', `127.0.0.1:${taken.port}`);
    await taken.close();
  });

  it('by a node that is killed before the start', async () => {
    const run = start(ENDLESS);
    await until('n3 is launched', () => running(run).some(({ node }) => node === 'n3'));
    process.kill(pidOf(run, 'n3'), 'SIGKILL');
    await expectUnknown(run, 'n3', 'SIGKILL');
  });

  it('by a node that cannot be launched', async () => {
    mkdirSync(bench.path('out', 'logs', 'n2.log'), { recursive: true });
    await expectUnknown(start({}), 'n2', 'EISDIR');
  });

  it('not by a log of the master that cannot be written', async () => {
    mkdirSync(bench.path('out', 'logs', 'master.log'), { recursive: true });
    const run = start({});
    expect(await run.end(), run.transcript()).to.deep.equal({ code: 0, signal: null });
  });

  it('by its folder being removed: the verdict is told, and that it could not be kept', async () => {
    const run = start({ network: { delayMs: 100 } }, '--json');
    await run.said(PROGRESS.round(0));
    rmSync(bench.path('out'), { recursive: true });
    const result = await run.result();
    expect(await run.ended, run.transcript()).to.deep.equal({ code: 2, signal: null });
    expect(result.verdict).to.equal('pass');
    expectTold(run.stderr, 'ERR_RUN_FOLDER', 'result.json');
    expect(running(run)).to.deep.equal([]);
  });

  it('by a bug of its own: exit code 70, and no node is left', async () => {
    const bomb = bench.path('bomb.cjs');
    writeFileSync(bomb, THROW_WHEN_RUNNING);
    const file = bench.experiment('test.yaml', fiveNodes(ENDLESS));
    const env = { NODE_OPTIONS: `--require ${bomb}` };
    const run = bench.lab('run', ['--config', file, '--out', 'out'], { env });
    expect(await run.end(), run.transcript()).to.deep.equal({ code: 70, signal: null });
    expectTold(run.stderr, 'a bug');
    await until('all nodes are dead', () => running(run).length === 0);
    expect(readResult(bench.path('out')).verdict).to.equal('unknown');
  });
});

/** Loaded before the program: throws where nobody catches as soon as it prints that it is running. */
const THROW_WHEN_RUNNING = `
if (process.argv[1].endsWith('run.js')) {
  const write = process.stdout.write;
  process.stdout.write = function (text, ...rest) {
    if (${PROGRESS.running}.test(text)) setImmediate(() => { throw new Error('a bug'); });
    return write.call(this, text, ...rest);
  };
}`;

/** Nodes give a master that is gone 2 s, and their own links 1 s to end. */
const orphansMs = (): number => 5000 * crowding();

describe('a master that is killed', () => {
  let bench: Bench;
  beforeEach(() => {
    bench = new Bench();
  });
  afterEach(() => bench.clear());

  it('leaves nodes that end by themselves, and a folder that says so', async () => {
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
    expectTold(result.cause, 'master');
    const trace = readTrace(bench.path('out'));
    expect(trace[0]).to.include({ kind: 'run', version: 1 });
    expect(trace.filter(({ kind }) => kind === 'round')).to.have.length.above(5);
    for (const node of ['n1', 'n5']) {
      const log = readFileSync(bench.path('out', 'logs', `${node}.log`), 'utf8');
      // Whichever it has noticed first.
      expect(log).to.match(/"level":"error".*"why":".*\b(master|process)\b/);
    }
  });

  it('leaves no node that the schedule had stopped', async () => {
    const schedule = [{ fault: 'pause', nodes: ['n2'], atMs: 0, forMs: 60_000 }];
    const file = bench.experiment('test.yaml', fiveNodes({ ...ENDLESS, faults: { schedule } }));
    const run = bench.lab('run', ['--config', file, '--out', 'out']);
    await run.said(PROGRESS.running);
    const n2 = pidOf(run, 'n2');
    await until('n2 is stopped', () => processEntry(n2)?.isStopped === true);
    run.kill('SIGKILL');
    await until('all processes have ended', () => running(run).length === 0, orphansMs());
  });

  it('leaves no node that was still on its way to it', async () => {
    const file = bench.experiment('test.yaml', fiveNodes(ENDLESS));
    const run = bench.lab('run', ['--config', file, '--out', 'out']);
    await until('n1 is launched', () => running(run).some(({ node }) => node === 'n1'));
    run.kill('SIGKILL');
    await run.ended;
    await until('all nodes have ended', () => running(run).length === 0, orphansMs());
    expect(readResult(bench.path('out')).verdict).to.equal('unknown');
  });
});
