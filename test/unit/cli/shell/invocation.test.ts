import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  commandText,
  programText,
  type CommandInvocation,
} from '../../../../pkg/cli/shell/invocation.ts';
import { shellWord } from '../../../../pkg/core/shell-word.ts';
import { REPO_ROOT } from '../../../support/repository.ts';

const from = (main: string, cwd = REPO_ROOT): CommandInvocation => ({
  main,
  cwd,
  path: '/usr/bin:/opt/bin',
});

describe('a command line suggested to the user', () => {
  const CASES: readonly [name: string, by: CommandInvocation, program: string, run: string][] = [
    [
      'uses the cmd/run.js shortcut when started from that script in a clone',
      from(join(REPO_ROOT, 'cmd/run.js')),
      'node cmd/murmuration.js',
      'node cmd/run.js',
    ],
    [
      'uses cmd/murmuration.js when started from that script in a clone',
      from(join(REPO_ROOT, 'cmd/murmuration.js')),
      'node cmd/murmuration.js',
      'node cmd/murmuration.js run',
    ],
    [
      'uses the absolute path when started from outside the clone',
      from(join(REPO_ROOT, 'cmd/run.js'), '/home'),
      `node ${shellWord(join(REPO_ROOT, 'cmd/murmuration.js'))}`,
      `node ${shellWord(join(REPO_ROOT, 'cmd/run.js'))}`,
    ],
    [
      'uses npx inside a project that has the package installed',
      from('/home/a/node_modules/.bin/murmuration', '/home/a/week 1'),
      'npx --no-install murmuration',
      'npx --no-install murmuration run',
    ],
    [
      'uses the quoted node_modules/.bin path when started from outside the project',
      from('/home/a b/node_modules/.bin/murmuration', '/tmp'),
      "'/home/a b/node_modules/.bin/murmuration'",
      "'/home/a b/node_modules/.bin/murmuration' run",
    ],
    [
      'uses the bare program name when the package is installed globally',
      from('/opt/bin/murmuration', '/tmp'),
      'murmuration',
      'murmuration run',
    ],
  ];
  for (const [name, by, program, run] of CASES) {
    it(name, () => {
      expect(programText(by)).to.equal(program);
      expect(commandText('run', by)).to.equal(run);
    });
  }

  it('uses cmd/murmuration.js for "init", which has no shortcut script in cmd/', () => {
    expect(commandText('init', from(join(REPO_ROOT, 'cmd/run.js')))).to.equal(
      'node cmd/murmuration.js init',
    );
  });
});

describe('shellWord', () => {
  it('quotes words that are empty or contain special characters', () => {
    expect(['a/b-1.yaml', "it's #1", '', '$HOME', 'é'].map(shellWord)).to.deep.equal([
      'a/b-1.yaml',
      "'it'\\''s #1'",
      "''",
      "'$HOME'",
      "'é'",
    ]);
  });
});
