import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { call, type InProcessOutput } from '../../support/processes/tcp-run-command.ts';
import { expectMentions } from '../../support/facts.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const init = (file: string): Promise<InProcessOutput> =>
  call('murmuration', ['init', '--protocol', file]);

describe('init --protocol', () => {
  const folder = temporaryFolders();

  // TypeScript needs no TCP run here, because nodes receive it as a bundle, just like JavaScript.
  for (const [name, engines] of [
    ['averaging.ts', ['sim']],
    ['averaging.py', ['sim', 'tcp']],
    ['my own.mjs', ['sim', 'tcp']],
  ] as const) {
    it(`creates "${name}" and an experiment that passes (engines: ${engines.join(', ')})`, async () => {
      const file = join(folder(), name);
      const experiment = file.replace(/\.\w+$/, '.yaml');
      const { code, stdout, stderr } = await init(file);
      expect({ code, stderr }).to.deep.equal({ code: 0, stderr: '' });
      expect(stdout).to.match(/\brun(?:\.js)? --config .*\.yaml'?$/m);
      expectMentions(readFileSync(experiment, 'utf8'), name);

      for (const engine of engines) {
        const run = await call('run', [
          '--config',
          experiment,
          '--engine',
          engine,
          '--seed',
          '1',
          '--out',
          join(folder(), 'run'),
          // A late run with timed faults needs the simulator's confirmation, which has a time limit.
          ...(engine === 'tcp' ? ['--set', 'faults.random=null'] : []),
        ]);
        expect(run.code, run.stdout + run.stderr).to.equal(0);
        expect(run.stdout).to.match(/✓ +epsilon-agreement +/);
      }
    });
  }

  it("generates an experiment that fails when the values haven't converged", async () => {
    const file = join(folder(), 'averaging.mjs');
    await init(file);
    const settings = ['--set', 'protocol.settings.rounds=1', '--set', 'protocol.epsilon=0'];
    const options = ['--engine', 'sim', '--seed', '1', '--out', join(folder(), 'run')];
    const experiment = file.replace('.mjs', '.yaml');
    const { code, stdout } = await call('run', ['--config', experiment, ...settings, ...options]);
    expect(stdout).to.match(/✗ +epsilon-agreement .*\b0\.\d+\b/);
    expect(code).to.equal(1);
  });

  for (const taken of ['averaging.mjs', 'averaging.yaml']) {
    it(`writes nothing when ${taken} already exists`, async () => {
      const here = folder();
      writeFileSync(join(here, taken), 'mine');
      const { code, stderr } = await init(join(here, 'averaging.mjs'));
      expectMentions(stderr, taken);
      expect(code).to.equal(2);
      expect(readdirSync(here)).to.deep.equal([taken]);
      expect(readFileSync(join(here, taken), 'utf8')).to.equal('mine');
    });
  }

  it("doesn't write an experiment to a program's name", async () => {
    const here = folder();
    expectMentions((await call('init', [join(here, 'mine.py')])).stderr, '--protocol');
    expect(readdirSync(here)).to.deep.equal([]);
  });

  it('rejects an unsupported file extension and lists the supported ones', async () => {
    const here = folder();
    const { code, stderr } = await init(join(here, 'averaging.rb'));
    expectMentions(stderr, '.mjs', '.js', '.ts', '.mts', '.py');
    expect(code).to.equal(64);
    expect(readdirSync(here)).to.deep.equal([]);
  });
});
