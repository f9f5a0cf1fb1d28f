/**
 * Data stored by the first release must stay readable. `test/fixtures/released` has a sample of each format:
 * - run folders for every kind of experiment (result and trace version 1)
 * - a run folder with the stable storage of a restarted node
 * - a sweep (runs version 1)
 * - a shrunk experiment
 * - launch scripts, whose secret isn't committed
 */
import { randomBytes } from 'node:crypto';
import { cpSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { StableStorage, memoryOf } from '../../../pkg/lab/node/node-recorder.ts';
import { ProcessWorkspace, readResult } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { freePort } from '../../support/network/ports.ts';

const RELEASED = join(REPO_ROOT, 'test/fixtures/released');
/** Run folders from the simulator. Rerunning their experiments must give the same verdict. */
const SIMULATED = ['agreement', 'averaging', 'broadcast', 'clocks', 'gossip', 'vectors'];

describe('the current version, given data from the first release,', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
  });
  afterEach(() => bench.clear());

  /** Copies a fixture, because the code that reads it may write files next to it. */
  const copied = (name: string): string => {
    cpSync(join(RELEASED, name), bench.path(name), { recursive: true });
    return bench.path(name);
  };

  /** Runs an experiment in this process, and returns the command's exit code. */
  const run = async (file: string, out = 'again'): Promise<number> => {
    const { code } = await call('run', ['--config', file, '--out', out], { cwd: bench.folder });
    return code;
  };

  for (const name of SIMULATED) {
    it(`reruns a stored ${name} run with the same verdict`, async () => {
      const folder = copied(name);
      expect(await run(join(folder, 'config.yaml'))).to.equal(0);
      const [old, now] = [readResult(folder), readResult(bench.path('again'))];
      for (const field of ['version', 'experiment', 'engine', 'seed', 'verdict'] as const) {
        expect(now[field], field).to.deep.equal(old[field]);
      }
      expect(Object.keys(now)).to.include.members(Object.keys(old));
      expect(now.traffic.sent).to.be.above(0);
    });
  }

  it('reads the stable storage of a restarted node', () => {
    const storage = new StableStorage(join(copied('restart'), 'logs', 'n2.memory.jsonl'));
    expect(memoryOf(storage.read())).to.deep.equal({
      values: [0.4, 0.4, 8 / 15, 8 / 15],
      lastRound: 3,
      decidedRound: 3,
    });
  });

  it('completes an unfinished sweep, and keeps the original journal as runs.jsonl.old', async () => {
    const folder = copied('sweep');
    const runs = join(folder, 'runs.jsonl');
    const lines = readFileSync(runs, 'utf8').trimEnd().split('\n');
    writeFileSync(runs, `${lines.slice(0, 3).join('\n')}\n`);
    const { config } = JSON.parse(lines[0] ?? '') as { config: object };
    expect(await run(bench.experiment('sweep.yaml', config), folder)).to.equal(0);
    const after = readFileSync(runs, 'utf8').trimEnd().split('\n');
    expect(readFileSync(`${runs}.old`, 'utf8')).to.equal(`${lines.slice(0, 3).join('\n')}\n`);
    expect(after).to.have.length(lines.length);
  });

  it("rebuilds a finished sweep's missing report", async () => {
    const command = bench.lab('murmuration', ['report', copied('sweep')]);
    expect(await command.end(), command.transcript()).to.include({ code: 0 });
    expect(readFileSync(bench.path(command.stdout.trim()), 'utf8')).to.include('runs passed');
  });

  it('finds the same violation in a shrunk experiment', async () => {
    const file = join(copied('search'), 'shrunk.yaml');
    expect(await run(file)).to.equal(1);
    const { checks } = readResult(bench.path('again'));
    const failed = checks.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name);
    expect(failed).to.include('termination');
  });

  it('runs the stored launch scripts with a secret in the original format', async () => {
    const folder = copied('scripts');
    writeFileSync(join(folder, 'secret'), `${randomBytes(32).toString('base64url')}\n`);
    const file = join(folder, 'config.yaml');
    const text = readFileSync(file, 'utf8');
    writeFileSync(file, text.replace(/port: \d{4,5}/, `port: ${await freePort()}`));
    const env = { MURMURATION: REPO_ROOT };
    const scripts = readdirSync(folder).filter((name) => name.endsWith('.sh'));
    const [master, ...nodes] = scripts.map((name) => {
      const more = name === 'master.sh' ? ['--out', bench.path('out')] : [];
      return bench.start('/bin/sh', [join(folder, name), ...more], { env });
    });
    expect(await master?.end(), master?.transcript()).to.deep.equal({ code: 0, signal: null });
    // The experiment crashes up to two of its seven nodes, so at least five must exit cleanly.
    const endings = await Promise.all(nodes.map((node) => node.end()));
    expect(endings.filter(({ code }) => code === 0)).to.have.length.within(5, 7);
  });
});
