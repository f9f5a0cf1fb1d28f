/** What a user sees of a TCP run while watching it and crashing its nodes. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { after, describe, it } from 'mocha';
import { long } from '../../support/effort.ts';
import {
  ProcessWorkspace,
  fiveNodes,
  readResult,
  until,
} from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';

describe('a cluster at work', () => {
  const bench = new ProcessWorkspace();
  after(() => bench.clear());
  const logOf = (out: string, name: string) =>
    readFileSync(bench.path(out, 'logs', `${name}.log`), 'utf8')
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));

  long('reports its rounds to the example, and stays within f if a user kills a node', async () => {
    const settings = [
      '--seed',
      '7',
      '--set',
      'network.delayMs=2500',
      '--set',
      'agreement.stop.after=5',
    ];
    await bench
      .lab('run', [join(REPO_ROOT, 'config.yaml'), ...settings, '--print-scripts', 'scripts'])
      .end();
    const nodes = [1, 2, 3, 4, 5, 6, 7].map((i) => bench.start(bench.path(`scripts/n${i}.sh`), []));
    const master = bench.start(bench.path('scripts/master.sh'), ['--out', 'killed']);
    await nodes[0]!.said(/started with/);
    nodes[0]!.kill('SIGKILL');
    const status = bench.start(process.execPath, [
      join(REPO_ROOT, 'examples/cluster-status.mjs'),
      'scripts',
    ]);

    expect((await status.end()).code, status.transcript()).to.equal(0);
    expect(status.stdout).to.match(/n2 .* round \d.*buffered.* \d/);
    await nodes[1]!.said(/in round 1/);
    const again = bench.start(bench.path('scripts/n1.sh'), []);
    await again.end();
    expect(again.stderr).to.include("can't rejoin").and.not.include('{');
    expect((await master.end()).code, master.transcript()).to.equal(0);
    expect(readResult(bench.path('killed')).summary).to.include('3 crashed');
  });

  long('shows the example that a node leaves and comes back, given --secret-file', async () => {
    const run = bench.lab('run', [
      join(REPO_ROOT, 'examples/slow-restart.yaml'),
      ...'--secret-file new/secret --set master.port=0 --set agreement.stop.after=50'.split(' '),
    ]);
    const [, port] = await run.said(/listening on [\d.]+:(\d+)/);
    bench.experiment('new/config.yaml', { master: { ip: '127.0.0.1', port: Number(port) } });
    for (const pattern of [/n1 .* in round.*\nn3 /, /n2 .* in round/])
      await until(`the status to match ${pattern}`, async () => {
        const status = bench.start(process.execPath, [
          join(REPO_ROOT, 'examples/cluster-status.mjs'),
          'new',
        ]);
        await status.end();
        return pattern.test(status.stdout);
      });
    run.kill('SIGINT');
    await run.end();
  });

  it('tells the user of the example how to get a secret', async () => {
    const status = bench.start(process.execPath, [
      join(REPO_ROOT, 'examples/cluster-status.mjs'),
      '.',
    ]);
    expect((await status.end()).code).to.equal(1);
    expect(status.stderr).to.include('--secret-file').and.not.include('ENOENT');
  });

  it('logs its phases, process IDs, rounds, decisions, and crashes', async () => {
    const faults = {
      plan: [{ node: 'n1', afterSends: 1 }],
      schedule: [{ fault: 'crash', nodes: ['n2'], atMs: 0 }],
    };
    await bench
      .lab('run', [
        bench.experiment('a.yaml', fiveNodes({ faults })),
        '--out',
        'logged',
        '--set',
        'agreement.stop=master',
      ])
      .end();
    const events = (name: string) => logOf('logged', name).map(({ event }) => event);
    expect(events('master')).to.include.members([
      'listening',
      'joined',
      'running',
      'node crashed',
      'fault',
      'nodes told to decide',
      'ending',
    ]);
    expect(events('n1')).to.include('crash');
    expect(events('n2')).to.include('node crashed');
    expect(events('n3')).to.include.members(['round', 'decide']);
    expect(logOf('logged', 'n3')[0].pid).to.be.above(0);
  });

  it('says once that it ended without a quorum, although its nodes keep asking for values', async () => {
    const faults = {
      allowOverBudget: true,
      schedule: [{ fault: 'crash', nodes: ['n1', 'n2', 'n3'], atMs: 0 }],
    };
    const run = bench.lab('run', [
      bench.experiment('b.yaml', fiveNodes({ faults, network: { loss: 0.1, delayMs: 100 } })),
    ]);
    expect((await run.end()).code).to.equal(2);
    expect(run.stdout).to.include('lost its quorum');
    expect(run.stdout.match(/didn't finish/g)).to.have.lengthOf(1);
  });
});
