/** End-to-end tests for sweeps: the results table, output files, resuming after Ctrl-C, and errors. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { expect } from 'chai';
import { after, before, describe, it } from 'mocha';
import { expectMentions, textMentions } from '../../support/facts.ts';
import {
  ProcessWorkspace,
  SELF_INTERRUPT,
  cpuMsAfterInterrupt,
} from '../../support/processes/lab-process.ts';
import { readPage } from '../../support/pages/pages.ts';
import { call, type InProcessOutput } from '../../support/processes/tcp-run-command.ts';
import { VERDICT_LINES } from '../../support/texts.ts';

const SWEEP = `
experiment: agreement
seed: 3
engine: sim
nodes: { count: 4, inputs: { uniform: { min: 0, max: 1 } } }
agreement: { model: async-crash, rule: mean, f: 1 }
sweep: { repeat: 3, nodes.count: [4, 7] }
`;

describe('a sweep on the command line', () => {
  let bench: ProcessWorkspace;
  /** The output of a finished sweep. */
  let done: InProcessOutput;
  before(async () => {
    bench = new ProcessWorkspace();
    writeFileSync(bench.path('small.yaml'), SWEEP);
    done = await sweep('--out', 'a');
  });
  after(() => bench.clear());

  /** Uses one worker, because these few runs finish before more workers could start. */
  const sweep = (...args: readonly string[]): Promise<InProcessOutput> =>
    call('run', ['--config', 'small.yaml', '--jobs', '1', ...args], { cwd: bench.folder });

  it('prints a table and writes CSV and JSON', () => {
    expect(done.code, done.stderr).to.equal(0);
    expect(done.stdout).to.match(VERDICT_LINES.pass);
    expectMentions(done.stdout, 'nodes.count', 4, 7);
    expect(readFileSync(bench.path('a', 'sweep.csv'), 'utf8').split('\r\n')).to.have.length(4);
    const report: unknown = JSON.parse(readFileSync(bench.path('a', 'sweep.json'), 'utf8'));
    expect(report).to.deep.include({ version: 1, verdict: 'pass', repeat: 3, seed: 3 });
    const { summary, figures } = readPage(bench.path('a'));
    expectMentions(summary, 2);
    const lines = figures.filter(({ kind }) => kind === 'lines');
    expect(lines.some(({ title }) => textMentions(title, 'n'))).to.equal(true);
    const table = figures.find(({ kind }) => kind === 'table');
    expect(table).to.have.nested.property('rows.length', 2);
  });

  it('can be exported as SVG figures and CSV files with the report command', async () => {
    const { code, stdout, stderr } = await call('report', ['a', '--to', 'svg'], {
      cwd: bench.folder,
    });
    expect(code, stderr).to.equal(0);
    const pictures = stdout.trim().split('\n');
    const drawn = readPage(bench.path('a')).figures.filter(({ kind }) => kind !== 'table');
    expect(drawn).to.not.have.length(0);
    expect(pictures).to.have.length(drawn.length);
    for (const path of pictures) expect(readFileSync(bench.path(path), 'utf8')).to.match(/^<svg/);
    const args = ['a', '--to', 'csv', '--out', 'tables'];
    const table = await call('report', args, { cwd: bench.folder });
    expect(table.stdout, table.stderr).to.equal('tables/sweep.csv\ntables/runs.csv\n');
    expect(readFileSync(bench.path('tables', 'sweep.csv'), 'utf8')).to.equal(
      readFileSync(bench.path('a', 'sweep.csv'), 'utf8'),
    );
  });

  it('stops promptly on Ctrl-C, and can then be resumed in the same folder', async () => {
    const many = ['--config', 'small.yaml', '--out', 'b', '--set', 'sweep.repeat=9999'];
    const env = { CI: 'true', FORCE_COLOR: '1', ...SELF_INTERRUPT };
    // Fix the number of workers, because each one adds to the CPU time.
    const first = bench.lab('run', [...many, '--jobs', '2'], { env });
    expect(await first.end(), first.transcript()).to.deep.equal({ code: 2, signal: null });
    expect(cpuMsAfterInterrupt(first)).to.be.below(1000);
    expect(first.stdout, 'in a pipe').to.match(VERDICT_LINES.unknown).and.to.not.include('\u001B');
    expectMentions(first.stdout, '--out b');
    const second = await sweep('--out', 'b', '--set', 'sweep.repeat=20', '--json');
    expect(second.code, second.stderr).to.equal(0);
    const report: unknown = JSON.parse(second.stdout);
    expect(report).to.have.nested.property('cells[1].runs', 20);
  });

  it("prints only the verdict with --quiet, and won't resume if its settings have changed", async () => {
    const { stdout } = await sweep('--out', 'a', '--quiet');
    expect(stdout).to.match(VERDICT_LINES.pass);
    expect(stdout.trimEnd().split('\n')).to.have.length(1);
    const { code, stderr } = await sweep('--out', 'a', '--set', 'agreement.f=0');
    expect(code).to.equal(65);
    expectMentions(stderr, 'runs.jsonl');
  });

  it('exits with 1 when a run fails, and prints a command that reproduces the failure', async () => {
    const broken = ['agreement.maxRounds=1', 'agreement.epsilon=0.00001'];
    const sets = broken.flatMap((set) => ['--set', set]);
    const { code, stdout } = await sweep('--out', 'd', ...sets);
    expect(code).to.equal(1);
    expect(stdout).to.match(VERDICT_LINES.fail);
    const replay = stdout.split('\n').find((line) => line.includes('--set sweep=null')) ?? '';
    expect(replay).to.match(/--set nodes\.count=[47] .*--seed [345]\b/);
    const again = spawnSync(replay, { shell: true, cwd: bench.folder, encoding: 'utf8' });
    expect(again.status, again.stderr).to.equal(1);
    expect(again.stdout).to.match(VERDICT_LINES.fail);
  });

  it('adds only the missing runs when sweep.repeat is raised, unless another process holds the lock', async () => {
    const lock = bench.path('a', 'murmuration.lock');
    expect(existsSync(lock)).to.equal(false);
    // Use the parent's PID so that the lock belongs to another live process.
    writeFileSync(lock, `${process.ppid} ${crypto.randomUUID()} ${hostname()} 0\n`);
    const more = ['--out', 'a', '--set', 'sweep.repeat=4'];
    const refused = await sweep(...more);
    expect([refused.code, refused.stdout]).to.deep.equal([2, '']);
    expectMentions(refused.stderr, process.ppid);
    rmSync(lock);
    const runs = (): readonly string[] =>
      readFileSync(bench.path('a', 'runs.jsonl'), 'utf8').trimEnd().split('\n');
    const known = runs();
    const { code } = await sweep(...more);
    expect(code).to.equal(0);
    expect(runs().slice(0, known.length)).to.deep.equal(known);
    expect(runs()).to.have.length(known.length + 2);
  });

  it('is rejected by the "sim" and "master" commands, which suggest "run" instead', async () => {
    for (const name of ['sim', 'master'] as const) {
      const { code, stderr } = await call(name, ['--config', bench.path('small.yaml')]);
      expect(code, name).to.equal(65);
      expectMentions(stderr, 'sweep', 'node cmd/run.js');
    }
  });
});
