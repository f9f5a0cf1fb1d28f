/** Nodes on remote hosts. The launch commands simulate those hosts by starting programs on this machine. */
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { long, longIf } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import {
  ProcessWorkspace,
  fiveNodes,
  pidOf,
  readResult,
  readTrace,
  running,
  until,
  type Command,
} from '../../support/processes/lab-process.ts';
import { processEntry, processTable } from '../../support/processes/process-table.ts';
import { tcpRun } from '../../support/processes/tcp-run.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { PROGRESS } from '../../support/texts.ts';

/** Five nodes on two hosts, with n1, n3, and n5 on alpha. */
const TWO_HOSTS = {
  nodes: { count: 5, inputs: [0, 0.25, 0.5, 0.75, 1], hosts: ['alpha', 'beta'] },
};

/** An experiment that lists five nodes individually and gives each the fields in `place`. */
const listed = (place: object): object =>
  fiveNodes({ nodes: [0, 0.25, 0.5, 0.75, 1].map((input) => ({ ...place, input })) });

/** A smaller cluster for tests where size doesn't matter. It tolerates one crash, and n1 and n3 run on alpha. */
const THREE = {
  nodes: { count: 3, inputs: [0, 0.5, 1], hosts: ['alpha', 'beta'] },
  agreement: { model: 'async-crash', rule: 'select', f: 1, epsilon: 0.001, stop: 'rounds' },
};

/** Rounds of 300 ms leave time to act in the middle of a run, even on a busy machine. */
const SLOW = { network: { delayMs: 300 } };

/** Lists the nodes that ran remotely, each with its host. */
function hostsIn(folder: string): readonly string[] {
  return Object.entries(readResult(folder).hosts ?? {}).map(([id, { host }]) => `${id} ${host}`);
}

/** Returns the PID of a host's agent, which is the process that starts nodes there. */
function agentOf(run: Command, host: string): number {
  // Read the process table only once, because the run could finish during a slower search.
  const signs = [run.mark, '--import', `HOST_NAME=${host}`];
  const found = processTable({ withEnvironment: true }).find(
    ({ text }) =>
      signs.every((sign) => text.includes(sign)) && !text.includes('MURMURATION_INVITATION='),
  );
  if (found === undefined) throw new Error(`no agent on ${host}\n${run.transcript()}`);
  return found.pid;
}

/**
 * Removes the suggested diagnostic command from an error message. It repeats the launch command, whose text could match
 * an assertion by accident.
 */
const withoutCommand = (cause: string): string => cause.replace(/`.*`/, '');

describe('--launch', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
    mkdirSync(bench.path('tmp'));
  });
  afterEach(() => bench.clear());

  const lab = (experiment: object, launch = 'env HOST_NAME={host}'): Command => {
    const file = bench.experiment('test.yaml', experiment);
    const env = { TMPDIR: bench.path('tmp') };
    return bench.lab('run', [file, '--launch', launch, '--out', 'out'], { env });
  };

  /** Waits until the run has no processes or temporary files left. Node.js keeps its own cache. */
  const expectNothingLeft = async (run: Command): Promise<void> => {
    await until('all processes have ended', () => running(run).length === 0);
    await until('no folder is left', () =>
      readdirSync(bench.path('tmp')).every((name) => name === 'node-compile-cache'),
    );
  };

  it("assigns nodes to hosts round-robin, injects faults remotely, and collects the nodes' logs", async () => {
    const schedule = [
      { fault: 'restart', nodes: ['n1'], atRound: 1, forMs: 50 },
      { fault: 'pause', nodes: ['n2'], atRound: 1, forMs: 300 },
      { fault: 'burn', nodes: ['n3'], atRound: 1, forMs: 100 },
      { fault: 'crash', nodes: ['n4'], atRound: 2 },
    ];
    const plan = [{ node: 'n5', afterSends: 9 }];
    const faults = { plan, schedule, allowOverBudget: true };
    const run = lab(fiveNodes({ ...TWO_HOSTS, ...SLOW, faults }));
    expect(await run.end(), run.transcript()).to.deep.equal({ code: 0, signal: null });
    expect(hostsIn(bench.path('out'))).to.deep.equal([
      'n1 alpha',
      'n2 beta',
      'n3 alpha',
      'n4 beta',
      'n5 alpha',
    ]);
    const trace = readTrace(bench.path('out'));
    const gone = trace.filter(({ kind }) => kind === 'gone');
    expect(gone.map(({ id, planned }) => [id, planned])).to.have.deep.members([
      ['n1', true],
      ['n4', true],
      ['n5', true],
    ]);
    expect(trace.filter(({ kind }) => kind === 'back').map(({ id }) => id)).to.deep.equal(['n1']);
    expect(readFileSync(bench.path('out', 'logs', 'n1.memory.jsonl'), 'utf8')).to.match(/decide/);
    expect(readFileSync(bench.path('out', 'logs', 'n2.log'), 'utf8')).to.match(/^{"time":/);
    await expectNothingLeft(run);
  });

  long("runs each listed node on its host, or on the master's machine if it has none", async () => {
    const nodes = [{ host: 'beta' }, {}, { host: 'alpha' }].map((place, i) => ({
      ...place,
      input: i / 2,
    }));
    const run = lab(fiveNodes({ ...THREE, nodes }));
    expect(await run.end(), run.transcript()).to.deep.equal({ code: 0, signal: null });
    expect(hostsIn(bench.path('out'))).to.deep.equal(['n1 beta', 'n3 alpha']);
    await expectNothingLeft(run);
  });

  it("treats a host's nodes as crashed when its agent is killed, and keeps their logs", async () => {
    const run = lab(fiveNodes({ ...TWO_HOSTS, ...SLOW }));
    await run.said(PROGRESS.round(1));
    const file = bench.path('out', 'logs', 'n2.log');
    const written = (): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');
    await until('the log of n2 is here', () => written() !== '');
    process.kill(agentOf(run, 'beta'), 'SIGKILL');
    expect(await run.end(), run.transcript()).to.deep.equal({ code: 0, signal: null });
    const { faults } = readResult(bench.path('out'));
    const killed = faults.map(({ kind, node }) => `${kind} ${node}`);
    expect(killed).to.have.members(['killed n2', 'killed n4']);
    const causes = readTrace(bench.path('out')).filter(({ kind }) => kind === 'gone');
    expectMentions(JSON.stringify(causes[0]?.['cause']), 'beta', 'SIGKILL');
    const lines = written().trimEnd().split('\n');
    expect(lines.map((line) => JSON.parse(line).source)).to.include('n2');
    expect(written()).to.match(/\n$/);
    await expectNothingLeft(run);
  });

  it("leaves no processes or files when a host's agent gets SIGTERM, as it would from Slurm's scancel", async () => {
    const run = lab(fiveNodes({ ...THREE, ...SLOW }));
    await run.said(PROGRESS.round(1));
    const agent = agentOf(run, 'beta');
    process.kill(agent, 'SIGTERM');
    await until('the agent has ended', () => processEntry(agent) === undefined);
    expect(run.stdout, 'it has not waited for the master').not.to.match(PROGRESS.ending);
    expect(await run.end(), run.transcript()).to.deep.equal({ code: 0, signal: null });
    await expectNothingLeft(run);
  });

  it('finishes the run when an agent stops responding without closing its connection', async () => {
    const run = lab(fiveNodes({ ...THREE, ...SLOW }));
    await run.said(PROGRESS.round(1));
    process.kill(agentOf(run, 'beta'), 'SIGSTOP');
    expect(await run.end(), run.transcript()).to.deep.equal({ code: 0, signal: null });
    await expectNothingLeft(run);
  });

  for (const signal of ['SIGINT', 'SIGKILL'] as const) {
    longIf(signal === 'SIGINT')(
      `leaves no processes or files when the master gets ${signal}, even if a node is paused`,
      async () => {
        const schedule = [{ fault: 'pause', nodes: ['n2'], atRound: 1, forMs: 60_000 }];
        const run = lab(fiveNodes({ ...THREE, ...SLOW, faults: { schedule } }));
        await run.said(PROGRESS.round(0));
        const n2 = pidOf(run, 'n2');
        await until('n2 is stopped', () => processEntry(n2)?.isStopped === true);
        run.kill(signal);
        await run.end();
        await expectNothingLeft(run);
      },
    );
  }

  it('reports the host and the reason when nodes fail to start', async () => {
    const run = lab(
      fiveNodes(THREE),
      `sh -c 'test $0 = alpha && exec "$@"; echo no way >&2' {host}`,
    );
    expect(await run.end(), run.transcript()).to.deep.equal({ code: 2, signal: null });
    const { cause } = readResult(bench.path('out'));
    expectMentions(cause, 'beta', 'no way');
    expect(withoutCommand(cause)).to.not.include('alpha');
    await expectNothingLeft(run);
  });

  /** Runs an experiment that can't start, and returns the reported cause. */
  async function causeOf(experiment: object, launch: string): Promise<string> {
    const { verdict, cause } = await tcpRun(experiment, bench.path('out'), { launch });
    expect(verdict).to.equal('unknown');
    return cause;
  }

  it('reports an error only once when it occurs on several hosts', async () => {
    const cause = await causeOf(fiveNodes(THREE), `sh -c 'echo no way to {host} >&2; exit 1'`);
    expectMentions(cause, 'no way to alpha', 'beta');
    expect(withoutCommand(cause).match(/no way/g)).to.have.length(1);
  });

  it("reports the host and the address when a host can't reach the master", async () => {
    // Simulates a firewall for the programs on beta.
    const wall = `const { Socket } = require('node:net');
      Socket.prototype.connect = function () {
        this.destroy(Object.assign(new Error(), { code: 'ECONNREFUSED' }));
        return this;
      };`;
    writeFileSync(bench.path('beta.cjs'), wall);
    writeFileSync(bench.path('alpha.cjs'), '');
    const options = `NODE_OPTIONS=--require ${bench.path('{host}.cjs')}`;
    const cause = await causeOf(fiveNodes(THREE), `env "${options}"`);
    expectMentions(cause, 'beta', '127.0.0.1', 'ECONNREFUSED', 'master.ip');
    expect(cause).to.not.include('alpha');
  });

  it("names the host on which a protocol's external program is missing", async () => {
    const program = ['murmuration-no-such-program'];
    const nodes = { count: 2, hosts: ['alpha'] };
    const experiment = { experiment: 'protocol', nodes, protocol: { program } };
    const cause = await causeOf(experiment, 'env HOST_NAME={host}');
    expectMentions(cause, 'alpha', 'murmuration-no-such-program');
  });

  long('runs every combination of a sweep on the remote hosts', async () => {
    const sweep = { repeat: 1, 'agreement.epsilon': [0.1, 0.01] };
    const run = lab(fiveNodes({ ...THREE, sweep }));
    expect(await run.end(), run.transcript()).to.deep.equal({ code: 0, signal: null });
    const logs = readdirSync(bench.path('out', 'logs'));
    expect(logs).to.have.length(2);
    for (const cell of logs) {
      expect(readdirSync(bench.path('out', 'logs', cell))).to.include('n3.log');
    }
    await expectNothingLeft(run);
  });

  /** Asserts that the experiment is rejected with this exit code, and returns stderr. */
  async function refusal(code: number, experiment: object, launch?: string): Promise<string> {
    const file = bench.experiment('test.yaml', experiment);
    const more = launch === undefined ? [] : ['--launch', launch];
    const said = await call('run', [file, ...more, '--out', 'out'], { cwd: bench.folder });
    expect(said.code, said.stdout).to.equal(code);
    return said.stderr;
  }

  it("is required when hosts are configured, and rejected when they aren't", async () => {
    for (const [far, here, remedy] of [
      [fiveNodes(TWO_HOSTS), fiveNodes(), 'nodes.hosts'],
      [listed({ host: 'alpha' }), listed({}), 'nodes[0].host'],
    ] as const) {
      expectMentions(await refusal(64, here, 'env HOST_NAME={host}'), remedy);
      expectMentions(await refusal(64, far), '--launch');
    }
  });

  it('rejects host names that could be read as options or shell syntax', async () => {
    for (const host of ['-oProxyCommand=id', 'a;id', 'a b']) {
      const hosted = fiveNodes({ nodes: { ...TWO_HOSTS.nodes, hosts: [host] } });
      expectMentions(await refusal(65, hosted, 'env HOST_NAME={host}'), 'nodes.hosts[0]');
      expectMentions(await refusal(65, listed({ host }), 'env HOST_NAME={host}'), 'nodes[0].host');
    }
  });
});
