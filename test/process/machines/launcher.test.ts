/** The launchers in a tree that was never built, as after `npm ci --ignore-scripts`. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { cpSync, existsSync, readdirSync, symlinkSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { long } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import {
  ProcessWorkspace,
  HANG_TIMEOUT_MS,
  fiveNodes,
  until,
  type Command,
} from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { VERDICT_LINES } from '../../support/texts.ts';

/** The line in which the launcher says that it's building, or waiting for another process to build. */
const NOTICE = /^.*\bbuilding\b.*\n/i;

/**
 * Asserts that a run passes and prints nothing but its verdict and an optional build notice. If `builds` is true, the
 * notice is required.
 */
async function expectRun(command: Command, { builds }: { builds: boolean }): Promise<void> {
  const { code } = await command.end(3 * HANG_TIMEOUT_MS);
  expect(code, command.transcript()).to.equal(0);
  expect(command.stdout)
    .to.match(VERDICT_LINES.pass)
    .and.match(/^.*\n$/);
  if (builds) expect(command.stderr).to.match(NOTICE);
  expect(command.stderr.replace(NOTICE, '')).to.equal('');
}

describe('a source tree without dist/', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
  });
  afterEach(() => bench.clear());

  function unbuiltTree(): string {
    const top = bench.path('tree');
    for (const name of ['cmd', 'pkg', 'package.json', 'tsconfig.json']) {
      cpSync(join(REPO_ROOT, name), join(top, name), { recursive: true });
    }
    symlinkSync(join(REPO_ROOT, 'node_modules'), join(top, 'node_modules'));
    return top;
  }

  const run = (top: string, out: string): Command => {
    const file = bench.experiment('small.yaml', fiveNodes());
    return bench.lab('run', ['--config', file, '--out', out, '--quiet'], { top });
  };

  function freshClone(): string {
    const top = unbuiltTree();
    unlinkSync(join(top, 'node_modules'));
    for (const name of ['package-lock.json', '.npmrc'])
      cpSync(join(REPO_ROOT, name), join(top, name));
    return top;
  }

  long(
    'installs its dependencies only once, even when several commands start at the same time',
    async () => {
      const top = freshClone();
      const runs = [run(top, 'a'), run(top, 'b')];
      const forTests = bench.lab('install', [], { top });
      const commands = [...runs, forTests];
      for (const one of commands)
        expect((await one.end(6 * HANG_TIMEOUT_MS)).code, one.transcript()).to.equal(0);
      expect(commands.filter(({ stderr }) => stderr.includes('npm ci'))).to.have.length(1);
      for (const { stdout } of runs)
        expect(stdout)
          .to.match(VERDICT_LINES.pass)
          .and.match(/^.*\n$/);
      expect(readdirSync(join(top, 'dist'))).to.deep.equal(['lib']);
      expect(readdirSync(join(top, 'node_modules', '.bin'))).to.include.members(['mocha', 'tsc']);
      const again = bench.lab('install', [], { top });
      expect([(await again.end()).code, again.stderr]).to.deep.equal([0, '']);
    },
  );

  it("reports the error and the command to run if it can't install its dependencies", async () => {
    const top = freshClone();
    const env = { npm_config_offline: 'true', npm_config_cache: bench.path('empty') };
    const command = bench.lab('run', ['--help'], { top, env });
    expect(await command.end(3 * HANG_TIMEOUT_MS)).to.deep.equal({ code: 2, signal: null });
    expectMentions(command.stderr, "Couldn't install", 'ENOTCACHED', 'Run npm ci');
    expect(command.stderr, 'no stack').to.not.match(/^\s+at /m);
    expect(readdirSync(top)).to.not.include('node_modules');
  });

  it("tells the user to reinstall Murmuration if it's an installed package instead of a clone", async () => {
    const top = freshClone();
    for (const name of ['build.js', 'install.js', 'lock.js', 'update.js'])
      unlinkSync(join(top, 'cmd', name));
    const command = run(top, 'a');
    expect((await command.end()).code).to.equal(70);
    expectMentions(command.stderr, 'Reinstall the package');
    expect(readdirSync(top)).to.not.include('node_modules');
  });

  long('builds with a notice on the first run, and then runs experiments', async () => {
    const top = unbuiltTree();
    await expectRun(run(top, 'a'), { builds: true });
    await expectRun(run(top, 'b'), { builds: false });
  });

  long('builds atomically, so two commands can start at the same time', async () => {
    const top = unbuiltTree();
    const runs = [run(top, 'a'), run(top, 'b')];
    const lib = join(top, 'dist', 'lib');
    await until('it is built', () => existsSync(lib), 3 * HANG_TIMEOUT_MS);
    expect(readdirSync(lib)).to.include.members(['cli.js', 'index.js', 'node.cjs']);
    for (const one of runs) await expectRun(one, { builds: true });
    expect(readdirSync(join(top, 'dist'))).to.deep.equal(['lib']);
  });
});

/** Starts the program with Node.js reporting the given version. */
function start(version: string): SpawnSyncReturns<string> {
  const pretend = `Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '${version}' } })`;
  const args = [
    '--import',
    `data:text/javascript,${pretend}`,
    join(REPO_ROOT, 'cmd', 'murmuration.js'),
  ];
  return spawnSync(process.execPath, args, { encoding: 'utf8' });
}

describe('the Node.js version check', () => {
  for (const version of ['20.19.0', '25.9.0'])
    it(`exits with 70 and names the required version on Node.js ${version}`, () => {
      const { status, stdout, stderr } = start(version);
      expect([status, stdout]).to.deep.equal([70, '']);
      expectMentions(stderr, '26 or later', version);
      expect(stderr).to.match(/^.*\n$/);
    });

  it('lets the program start on a supported version', () => {
    const { status, stdout } = start('26.0.0');
    expect(status).to.equal(0);
    expect(stdout).to.include('Usage: node');
  });
});
