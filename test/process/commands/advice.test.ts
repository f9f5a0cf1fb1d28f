/** The advice, numbers, and tables that a newcomer sees first must not mislead. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { execFileSync } from 'node:child_process';
import { call } from '../../support/processes/tcp-run-command.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const fixture = (name: string) => join(REPO_ROOT, 'test/fixtures/advice', name);

describe("a newcomer's first commands", () => {
  const folder = temporaryFolders();
  const output = (...args: string[]) => call('murmuration', args, { cwd: folder() });

  it("don't suggest an option that turns off the user's checks", async () => {
    const { stdout } = await output(
      'sim',
      join(REPO_ROOT, 'examples/average/average-fixed.yaml'),
      '--runs',
      '30',
    );
    expect(stdout).to.include('PASS').and.not.include('--check');
  });

  it("show messages to self in a challenge's steps", async () => {
    const { stdout } = await output('challenge', 'hello', fixture('twice.mjs'), '--seed', '1');
    expect(stdout).to.include('n1 gets 33 from itself');
  });

  it('keep the only column that varies in a narrow table', () => {
    const terminal =
      'data:text/javascript,import tty from "node:tty"; tty.isatty = () => true; process.stdout.columns = 80';
    const args = ['--import', terminal, join(REPO_ROOT, 'cmd/run.js'), fixture('delays.yaml')];
    const stdout = execFileSync(process.execPath, args, { cwd: folder(), encoding: 'utf8' });
    expect(stdout).to.include('9278').and.not.include('Passed');
  });

  it('tell the ends of a narrow range apart', async () => {
    expect((await output('run', fixture('prices.yaml'))).stdout).to.include(
      '104250.12 to 104250.41',
    );
  });

  it('suggest an f that the model allows', async () => {
    const { stderr } = await output(
      'run',
      join(REPO_ROOT, 'config.yaml'),
      '--set',
      'nodes.inputs=[1,2,3]',
    );
    expect(stderr).to.include('f to 1');
  });

  it("don't decide twice in maximum.py when a larger value comes late", async () => {
    const pause = 'faults.schedule=[{fault: pause, nodes: [n1, n2, n3], atMs: 0, forMs: 300}]';
    const { code, stdout } = await output(
      'run',
      join(REPO_ROOT, 'examples/protocol/maximum.yaml'),
      '--engine',
      'sim',
      '--seed',
      '1',
      '--set',
      pause,
    );
    expect(code, stdout).to.equal(0);
  });
});
