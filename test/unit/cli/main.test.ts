import { readdirSync, writeFileSync } from 'node:fs';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { main } from '../../../pkg/cli/main.ts';
import { SMALL } from '../../support/experiments/config.ts';
import { expectMentions } from '../../support/facts.ts';
import { captured, type Captured } from '../../support/processes/capture.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const murmuration = (...words: readonly string[]): Promise<Captured> =>
  captured(() => main('murmuration', words));

/** For each command, arguments that stop it soon after parsing, so that nothing runs. */
const DEAD_ENDS: Readonly<Record<string, readonly string[]>> = {
  init: ['none/x.yaml'],
  run: ['none.yaml'],
  sim: ['none.yaml'],
  explore: ['none.yaml'],
  report: ['none'],
  play: ['none.yaml'],
  challenge: ['none'],
  grade: [],
  master: ['none.yaml'],
  node: [],
  'maelstrom test': [],
  'maelstrom challenge': ['none'],
  'maelstrom compare': ['--worlds', 'none'],
  'maelstrom serve': [],
  'maelstrom doc': [],
};

const EXPERIMENT_COMMANDS = ['run', 'sim', 'explore', 'master', 'play'];

/** Parses a help text and returns a sample argument list for each option, covering all of its aliases and choices. */
function listedOptions(help: string): readonly (readonly string[])[] {
  return help
    .split(/^(?= {2}-\w\b| {6}--\w)/m)
    .slice(1)
    .flatMap((entry) => {
      const names = /^ *(-[\w-]+(?:, -[\w-]+)*)/.exec(entry)?.[1]?.split(', ') ?? [];
      if (entry.includes('[boolean]')) return names.map((name) => [name]);
      const choices = /\[choices: ([^\]]+)\]/.exec(entry)?.[1]?.match(/[\w-]+/g);
      return names.flatMap((name) =>
        (choices ?? [entry.includes('[number]') ? '1' : 'none']).map((value) => [name, value]),
      );
    });
}

async function listedCommands(...words: readonly string[]): Promise<readonly string[]> {
  return (await murmuration(...words, '--help')).out.match(/(?<=^ {2})[a-z]+/gm) ?? [];
}

async function listedNames(command: string): Promise<readonly unknown[]> {
  return listedOptions((await murmuration(command, '--help')).out).map(([name]) => name);
}

describe('murmuration', () => {
  const folder = temporaryFolders();
  const home = process.cwd();
  beforeEach(() => process.chdir(folder()));
  afterEach(() => process.chdir(home));

  it('has no commands other than the ones tested here', async () => {
    const subcommands = (await listedCommands('maelstrom')).map((name) => `maelstrom ${name}`);
    expect([...(await listedCommands()), ...subcommands]).to.have.members([
      'maelstrom',
      ...Object.keys(DEAD_ENDS),
    ]);
  });

  for (const [command, deadEnd] of Object.entries(DEAD_ENDS)) {
    it(`accepts every option and choice listed by "${command} --help" @slow`, async () => {
      const words = command.split(' ');
      const options = listedOptions((await murmuration(...words, '--help')).out);
      expect(options).to.deep.include(['--version']);
      for (const option of options) {
        const isFile = option[0] === '--config' || option[0] === '-c';
        const { code, err } = await murmuration(...words, ...(isFile ? [] : deadEnd), ...option);
        expect(err, option.join(' ')).not.to.match(
          /Unknown (?:argument|option)|Invalid values|Not enough/,
        );
        expect(code, err).not.to.equal(70);
        if (EXPERIMENT_COMMANDS.includes(command)) expect(code, err).not.to.equal(64);
      }
      expect(readdirSync('.')).to.deep.equal([]);
    });
  }

  for (const [command, code, option, ...rest] of [
    ['sim', 0, '--engine', 'sim', '--runs', '1', '--jobs', '1'],
    ['sim', 0, '--details', '--runs', '1', '--jobs', '1'],
    ['sim', 64, '--engine', 'tcp'],
    ['master', 65, '--engine', 'sim'],
    ['node', 65, '--engine', 'sim', '--id', 'n1'],
    ['master', 2, '--secretFile', 'none', '--engine', 'tcp', '--set', 'master.port=7000'],
    ['node', 2, '--secretFile', 'none', '--id', 'n1', '--set', 'master.port=7000'],
  ] as const) {
    it(`parses the hidden option in "${command} ${option} ${rest[0]}" and exits with ${code} @slow`, async () => {
      writeFileSync('x.yaml', SMALL);
      expect((await murmuration(command, '--help')).out).not.to.include(option);
      const ended = await murmuration(command, 'x.yaml', option, ...rest);
      expect(ended.code, ended.err).to.equal(code);
    });
  }

  it('spells options in --help the same way as the manual', async () => {
    expect(await listedNames('report')).to.include.members(['--x', '--y']);
    expect(await listedNames('node')).to.include.members(['--ip', '--port', '--secret-file']);
  });

  for (const [command = '', ...rest] of [
    ...EXPERIMENT_COMMANDS.map((name) => [name]),
    ['node', '--id', 'n1'],
  ]) {
    it(`lets "${command}" take FILE or --config FILE, but not both`, async () => {
      const short = await murmuration(command, 'none.yaml', ...rest);
      expect(short.code).to.equal(65);
      expectMentions(short.err, 'none.yaml');
      expect(await murmuration(command, '--config', 'none.yaml', ...rest)).to.deep.equal(short);
      const both = await murmuration(command, 'a.yaml', '--config', 'b.yaml', ...rest);
      expect(both.code).to.equal(64);
      expectMentions(both.err, 'a.yaml', 'b.yaml', '--config');
      expect((await murmuration(command, '--help')).out).not.to.include('[required]');
    });
  }

  it('suggests "run FILE" for the unknown command "sweep"', async () => {
    const { code, err } = await murmuration('sweep', 'x.yaml');
    expect(code).to.equal(64);
    expectMentions(err, 'run FILE');
  });
});
