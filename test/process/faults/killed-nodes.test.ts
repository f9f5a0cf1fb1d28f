/** Tests nodes that are killed or paused by an external signal, both within and beyond the fault budget. */
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import type { AgreementResult as Result } from '../../../pkg/kinds/agreement/result.ts';
import { long } from '../../support/effort.ts';
import { expectMentions, textMentions } from '../../support/facts.ts';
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
import { freePort } from '../../support/network/ports.ts';
import { PROGRESS } from '../../support/texts.ts';

/** Slows the run to seven rounds of 250 ms, which leaves time to signal a node mid-run, even on a busy machine. */
const SLOW = { network: { delayMs: 250 } };

describe('a killed node', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
  });
  afterEach(() => bench.clear());

  async function runningLab(
    changes: Readonly<Record<string, object>>,
    round = 1,
  ): Promise<Command> {
    const file = bench.experiment('test.yaml', fiveNodes({ ...SLOW, ...changes }));
    const run = bench.lab('run', ['--config', file, '--out', 'out']);
    await run.said(PROGRESS.round(round));
    return run;
  }

  async function ending(run: Command, code: number): Promise<Result> {
    expect(await run.end(), run.transcript()).to.deep.equal({ code, signal: null });
    expect(running(run)).to.deep.equal([]);
    return readResult(bench.path('out'));
  }

  it('is tolerated within the fault budget, and is reported in the result', async () => {
    const run = await runningLab({});
    process.kill(pidOf(run, 'n3'), 'SIGKILL');
    const result = await ending(run, 0);

    expect(result.verdict).to.equal('pass');
    const fates = result.nodes.map(({ fate }) => fate);
    expect(fates).to.deep.equal(['correct', 'correct', 'crashed', 'correct', 'correct']);
    expect(result.faults).to.have.length(1);
    expect(result.faults[0]).to.include({ kind: 'killed', node: 'n3' });
    const died = run.stdout.split('\n').filter((line) => textMentions(line, 'SIGKILL'));
    expect(died).to.have.length(1);
    expectMentions(died[0] ?? '', 'n3');
    const gone = readTrace(bench.path('out')).filter(({ kind }) => kind === 'gone');
    expect(gone).to.have.length(1);
    expect(gone[0]).to.include({ id: 'n3', planned: false });
    expectMentions(JSON.stringify(gone[0]?.['cause']), 'SIGKILL');
  });

  it('doesn\'t prevent the run from passing when agreement.stop is "master"', async () => {
    const agreement = { model: 'async-crash', rule: 'select', f: 2, epsilon: 1e-6 };
    // Kill the node during round 0, because the nodes may agree after a single round, which would end the run.
    const run = await runningLab({ agreement, network: { delayMs: 1500 } }, 0);
    process.kill(pidOf(run, 'n1'), 'SIGKILL');
    const result = await ending(run, 0);
    expect(result.faults[0]).to.include({ kind: 'killed', node: 'n1' });
  });

  it('is recorded as an unplanned crash when the kill follows a scheduled restart', async () => {
    const schedule = [{ fault: 'restart', nodes: ['n3'], atRound: 1, forMs: 1 }];
    // Use a long message delay so that the run is still going when the restarted node comes back.
    const run = await runningLab({ faults: { schedule }, network: { delayMs: 1000 } });
    const back = (): boolean => readTrace(bench.path('out')).some(({ kind }) => kind === 'back');
    await until('n3 is back', back);
    process.kill(pidOf(run, 'spare'), 'SIGKILL');
    await ending(run, 0);

    const gone = readTrace(bench.path('out')).filter(({ kind }) => kind === 'gone');
    expect(gone.map(({ id, planned }) => [id, planned])).to.deep.equal([
      ['n3', true],
      ['n3', false],
    ]);
  });

  long('rejoins on its fixed port when the kill is part of a scheduled restart', async () => {
    const port = await freePort();
    const nodes = [0, 0.25, 0.5, 0.75, 1].map((input, i) =>
      i === 0 ? { input, port } : { input },
    );
    const schedule = [{ fault: 'restart', nodes: ['n1'], atRound: 1, forMs: 1 }];
    const result = await ending(await runningLab({ nodes, faults: { schedule } }), 0);
    expect(result.nodes.map(({ fate }) => fate)).to.not.include('crashed');
  });

  it('counts only once against the fault budget if it was already Byzantine', async () => {
    const run = await runningLab({
      nodes: { count: 4, inputs: [0, 0.4, 0.6, 1] },
      agreement: { model: 'sync-byzantine', rule: 'select', f: 1, epsilon: 0.001 },
      network: { delayMs: 250, roundMs: 1000 },
      faults: { liars: { nodes: ['n4'], strategy: 'split-brain' } },
    });
    process.kill(pidOf(run, 'n4'), 'SIGKILL');
    const { faults } = await ending(run, 0);
    expect(faults.map(({ kind, node }) => `${kind} ${node}`)).to.deep.equal([
      'liar n4',
      'killed n4',
    ]);
  });

  it('ends the run when the fault budget is exceeded, with an error that lists the limit and the killed nodes', async () => {
    const run = await runningLab({});
    const pids = ['n1', 'n2', 'n3'].map((node) => pidOf(run, node));
    for (const pid of pids) process.kill(pid, 'SIGKILL');
    const result = await ending(run, 2);

    expect(result.verdict).to.equal('unknown');
    expectMentions(result.cause, 'n1', 'n2', 'n3', 3, 'limit: 2', 'SIGKILL');
    expect(result.faults.map(({ kind }) => kind)).to.deep.equal(['killed', 'killed', 'killed']);
  });

  long(
    'counts toward the same fault budget as planned crashes, so the run ends when their total exceeds it',
    async () => {
      // The planned crashes come after the kill, in about round 4 of 7, with each round taking 250 ms.
      const plan = [
        { node: 'n1', afterSends: 18 },
        { node: 'n2', afterSends: 18 },
      ];
      const run = await runningLab({ faults: { plan } });
      process.kill(pidOf(run, 'n3'), 'SIGKILL');
      // The two survivors are stuck waiting for a third node. If the master didn't end the run, it would last for all of
      // master.runMs (two minutes).
      const result = await ending(run, 2);

      expectMentions(result.cause, 'n3', 3, 'limit: 2');
      const kinds = result.faults.map(({ kind, node }) => `${node} ${kind}`);
      expect(kinds).to.deep.equal(['n1 crash', 'n2 crash', 'n3 killed']);
    },
  );
});

describe("a node that's frozen by an external SIGSTOP", () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
  });
  afterEach(() => bench.clear());

  it('is treated as killed, and is tolerated within the fault budget', async () => {
    // SIGSTOP imitates a host that loses power: the node goes silent without closing its connections.
    const file = bench.experiment('test.yaml', fiveNodes(SLOW));
    const run = bench.lab('run', ['--config', file, '--out', 'silent']);
    await run.said(PROGRESS.round(0));
    process.kill(pidOf(run, 'n3'), 'SIGSTOP');
    expect(await run.end(2 * HANG_TIMEOUT_MS), run.transcript()).to.deep.equal({
      code: 0,
      signal: null,
    });
    const { faults } = readResult(bench.path('silent'));
    expect(faults.map(({ kind, node }) => `${kind} ${node}`)).to.deep.equal(['killed n3']);
    expect(running(run)).to.deep.equal([]);
  });
});
