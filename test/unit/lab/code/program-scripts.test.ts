import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { neededFiles, scriptsOf } from '../../../../pkg/lab/code/program-scripts.ts';
import { outdatedFiles } from '../../../../pkg/lab/code/script-digests.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

const FILES = {
  'main.py': 'from lib import quorum\n',
  'other.py': '',
  'lib/quorum.py': '',
  'site.toml': 'name = "alpha"\n',
  'bin/python3': '#!/bin/sh\n',
  'bin/uv': '#!/bin/sh\n',
  'bin/script': '#!/usr/bin/env ruby\n',
  'bin/compiled': '\0',
};

describe('the files of an external program', () => {
  const folder = temporaryFolders();

  function install(...command: readonly string[]) {
    const root = folder();
    for (const name of ['bin', 'lib']) mkdirSync(join(root, name));
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(root, name), text);
    return { root, command: command.map((word) => word.replace('./', `${root}/`)) };
  }

  const PYTHON = { 'main.py': true, 'lib/quorum.py': false, 'other.py': false };

  for (const [words, compared] of [
    [['python3', '-u', './main.py', './site.toml'], PYTHON],
    [['./main.py'], PYTHON],
    [['./bin/python3', './main.py'], PYTHON],
    [['./bin/uv', 'run', './main.py'], PYTHON],
    [['sh', '-c', 'exec python3 ./main.py'], PYTHON],
    [['./bin/script'], { 'bin/script': true }],
    [['./bin/compiled', './site.toml'], {}],
  ] as const)
    it(`are compared only if they're source code, for ${words.join(' ')}`, () => {
      const { root, command } = install(...words);
      const found = scriptsOf(command).map(({ path, isNamed }) => [relative(root, path), isNamed]);
      expect(Object.fromEntries(found)).to.deep.equal(compared);
    });

  it('include data and imports, but not the interpreter', () => {
    const { root, command } = install('./bin/python3', './main.py', './site.toml');
    expect(neededFiles(command).map((path) => relative(root, path))).to.have.members([
      'main.py',
      'site.toml',
      'lib/quorum.py',
    ]);
  });

  it("are outdated if they differ in more than line endings, but not if they're missing", () => {
    const { root, command } = install('python3', './main.py');
    const scripts = scriptsOf(command);
    writeFileSync(join(root, 'main.py'), FILES['main.py'].replace('\n', '\r\n'));
    writeFileSync(join(root, 'lib/quorum.py'), 'SIZE = 1\n');
    rmSync(join(root, 'other.py'));
    expect(outdatedFiles(scripts)).to.deep.equal([join(root, 'lib/quorum.py')]);
  });
});
