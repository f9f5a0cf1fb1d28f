/** A clone rebuilds when its sources change, and only then. */
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect } from 'chai';
import { after, before, beforeEach, describe, it } from 'mocha';
import { expectMentions } from '../../support/facts.ts';
import {
  ProcessWorkspace,
  HANG_TIMEOUT_MS,
  until,
  type Command,
} from '../../support/processes/lab-process.ts';
import { REPO_ROOT, read } from '../../support/repository.ts';
import { long } from '../../support/effort.ts';

const SOURCES = ['cmd', 'pkg', 'package.json', 'package-lock.json', 'tsconfig.json'];
const BUILDING = 'npm run build';

async function succeeded(command: Command): Promise<Command> {
  expect((await command.end(3 * HANG_TIMEOUT_MS)).code, command.transcript()).to.equal(0);
  return command;
}

describe("a clone that's already built", () => {
  let bench: ProcessWorkspace;
  let top: string;
  let clones = 0;

  /** Starts a command with a fake npm that records each call and installs nothing. */
  function start(name = 'murmuration', args = ['--version']): Command {
    const env = { PATH: `${bench.path('bin')}${delimiter}${process.env['PATH']}` };
    return bench.lab(name, args, { top, env });
  }

  /**
   * Edits a source file so that every command prints `word`. The file's size and modification time are the same for
   * either word.
   */
  function edit(word: 'one' | 'two'): void {
    const file = join(top, 'pkg/cli/shell/start.ts');
    writeFileSync(file, `${read('pkg/cli/shell/start.ts')}console.log('${word}');\n`);
    utimesSync(file, 1000, 1000);
  }

  const run = (file: string): Command =>
    start('run', ['--config', join(REPO_ROOT, file), '--engine', 'sim', '--seed', '1']);

  const isBundling = (): boolean =>
    readdirSync(join(top, 'dist')).some((name) => /^lib\.\d+$/.test(name));

  before(async () => {
    bench = new ProcessWorkspace();
    mkdirSync(bench.path('bin'));
    const npm = `#!/bin/sh\n[ -e ../../offline ] && exit 1\necho ran >> ../../installs\nln -s '${REPO_ROOT}node_modules' node_modules\n`;
    writeFileSync(bench.path('bin', 'npm'), npm, { mode: 0o755 });
    top = bench.path('built');
    for (const name of SOURCES) cpSync(join(REPO_ROOT, name), join(top, name), { recursive: true });
    symlinkSync(join(REPO_ROOT, 'node_modules'), join(top, 'node_modules'));
    edit('one');
    await succeeded(start());
  });
  beforeEach(() => {
    top = bench.path(`clone ${++clones}`);
    cpSync(bench.path('built'), top, { recursive: true });
  });
  after(() => bench.clear());

  long("doesn't rebuild or take the build lock after it's copied to another folder", async () => {
    writeFileSync(join(top, 'dist/lock'), '');
    const { stdout, stderr } = await succeeded(start());
    expect([stdout.split('\n')[0], stderr]).to.deep.equal(['one', '']);
  });

  it("rebuilds once for concurrent commands after an edit that preserves the file's size and mtime", async () => {
    await succeeded(start());
    edit('two');
    const commands = await Promise.all([start(), start()].map(succeeded));
    for (const { stdout } of commands) expect(stdout).to.match(/^two\n[\d.]+\n$/);
    expect(commands.filter(({ stderr }) => stderr.includes(BUILDING))).to.have.length(1);
    expect((await succeeded(start())).stderr).to.equal('');
    expect(existsSync(join(top, 'installs'))).to.equal(false);
  });

  long('rebuilds after a file is added', async () => {
    writeFileSync(join(top, 'pkg/core/new.ts'), '');
    expectMentions((await succeeded(start())).stderr, BUILDING);
  });

  it('exits with 2 instead of running the old program if the build fails', async () => {
    rmSync(join(top, 'pkg/core/ids.ts'));
    for (const name of ['murmuration', 'glomers/echo']) {
      const command = start(name);
      expect([(await command.end()).code, command.stdout]).to.deep.equal([2, '']);
      expectMentions(command.stderr, 'ids.ts', 'build failed');
      expect(command.stderr, 'no stack').to.not.match(/^\s+at /m);
    }
    const course = bench.start(process.execPath, [join(top, 'cmd/distribution.cjs')]);
    expect((await course.end()).code).to.equal(2);
    expect(readdirSync(join(top, 'dist'))).to.deep.equal(['lib']);
  });

  long('rebuilds again if a file changed during the build', async () => {
    edit('two');
    const first = start();
    await until('the build has started', isBundling);
    edit('one');
    await succeeded(first);
    expect((await succeeded(start())).stdout).to.match(/^one\n/);
  });

  long('takes over the lock of a build that was killed', async () => {
    edit('two');
    const killed = start('build', []);
    await until('the build has started', isBundling);
    killed.kill('SIGKILL');
    await killed.end();
    expect((await succeeded(start())).stdout).to.match(/^two\n/);
  });

  long("takes over a stale lock whose owner's process ID has been reused", async () => {
    edit('two');
    mkdirSync(join(top, 'dist/lock'));
    writeFileSync(join(top, `dist/lock/${process.pid}@elsewhere`), '');
    expect((await succeeded(start())).stdout).to.match(/^two\n/);
  });

  long('reinstalls its dependencies once if a version in package-lock.json changes', async () => {
    const file = join(top, 'package-lock.json');
    const lock = JSON.parse(readFileSync(file, 'utf8'));
    lock.packages['node_modules/yaml'].version = '99.0.0';
    writeFileSync(file, JSON.stringify(lock));
    expectMentions((await succeeded(start())).stderr, 'npm ci', BUILDING);
    await succeeded(start());
    expect(readFileSync(join(top, 'installs'), 'utf8')).to.equal('ran\n');
  });

  describe('but has no node_modules', () => {
    const CUSTOM = 'examples/average/average-fixed.yaml';
    beforeEach(() => rmSync(join(top, 'node_modules')));

    it('installs the dependencies once, without rebuilding', async () => {
      const { stderr } = await succeeded(run(CUSTOM));
      expectMentions(stderr, 'npm ci');
      expect(stderr).to.not.include(BUILDING);
      await succeeded(run(CUSTOM));
      expect(readFileSync(join(top, 'installs'), 'utf8')).to.equal('ran\n');
    });

    it('still runs built-in algorithms if the install fails, but asks for "npm ci" to run a custom protocol', async () => {
      writeFileSync(join(top, 'offline'), '');
      await succeeded(run('config.yaml'));
      const custom = run(CUSTOM);
      expect((await custom.end()).code, custom.transcript()).to.equal(2);
      expectMentions(custom.stderr.trim().split('\n').at(-1) ?? '', 'npm ci');
      expect(custom.stderr, 'no stack').to.not.match(/^\s+at /m);
    });
  });

  long(
    "doesn't reinstall if package-lock.json changes but still matches the installed packages",
    async () => {
      appendFileSync(join(top, 'package-lock.json'), '\n');
      await succeeded(start());
      expect(existsSync(join(top, 'installs'))).to.equal(false);
    },
  );

  it("doesn't rebuild in a command's child process if the sources change while the command is running", async () => {
    const script = `
      import { execFileSync } from 'node:child_process';
      import { rmSync } from 'node:fs';
      await (await import('./cmd/launch.js')).load('glomers.js');
      rmSync('pkg/core/ids.ts');
      execFileSync(process.execPath, ['cmd/glomers/echo.js'], { input: '' });`;
    const args = ['--input-type=module', '-e', script];
    const { stderr } = await succeeded(bench.start(process.execPath, args, { cwd: top }));
    expect(stderr).to.not.include(BUILDING);
  });
});
