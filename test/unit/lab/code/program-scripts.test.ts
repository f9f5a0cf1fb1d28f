import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { neededFiles, scriptsOf } from '../../../../pkg/lab/code/program-scripts.ts';
import { compareCopies } from '../../../../pkg/lab/code/script-digests.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

const FILES = {
  'main.py': 'from lib import quorum\n',
  'other.py': '',
  'lib/quorum.py': '',
  'site.toml': 'name = "alpha"\n',
  'bin/python3': '#!/bin/sh\n',
  'app/__main__.py': 'sys.path.append(str(Path(__file__).parent.parent / "lib"))\nimport quorum',
  'bin/plain': '',
  'bin/uv': '#!/bin/sh\n',
  'bin/script': '#!/usr/bin/env ruby\n',
  'bin/compiled': '\0',
};

describe('the files of an external program', () => {
  const folder = temporaryFolders();

  function install(...command: readonly string[]) {
    const root = folder();
    for (const name of ['app', 'bin', 'lib', 'links']) mkdirSync(join(root, name));
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(root, name), text);
    symlinkSync('../main.py', join(root, 'links/main.py'));
    return { root, command: command.map((word) => word.replace('./', `${root}/`)) };
  }

  const PYTHON = { 'main.py': 'main', 'lib/quorum.py': 'import', 'other.py': 'neighbor' };

  for (const [words, compared] of [
    [['python3', '-u', './main.py', './site.toml'], PYTHON],
    [['./main.py'], PYTHON],
    [['./bin/python3', './main.py'], PYTHON],
    [['./bin/uv', 'run', './main.py'], PYTHON],
    [['sh', '-c', 'exec python3 ./main.py'], PYTHON],
    [['./bin/script'], { 'bin/script': 'main' }],
    [['python3', '-u', './bin/plain'], { 'bin/plain': 'main' }],
    [['python3', './app'], { 'app/__main__.py': 'main', 'lib/quorum.py': 'import' }],
    [['python3', './app/__main__.py'], { 'app/__main__.py': 'main', 'lib/quorum.py': 'import' }],
    [['python3', './links/main.py'], { 'links/main.py': 'main', 'lib/quorum.py': 'import' }],
    [['./bin/compiled', './site.toml'], {}],
  ] as const)
    it(`are compared only if they're source code, for ${words.join(' ')}`, () => {
      const { root, command } = install(...words);
      const found = scriptsOf(command).map(({ path, role }) => [relative(root, path), role]);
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

  it('can differ in their line endings, and only a neighbor can be missing', () => {
    const { root, command } = install('python3', './main.py');
    const scripts = scriptsOf(command);
    writeFileSync(join(root, 'main.py'), FILES['main.py'].replace('\n', '\r\n'));
    writeFileSync(join(root, 'lib/quorum.py'), 'SIZE = 1\n');
    rmSync(join(root, 'other.py'));
    const quorum = join(root, 'lib/quorum.py');
    expect(compareCopies(scripts)).to.deep.equal({ changed: [quorum], missing: [] });
    rmSync(quorum);
    expect(compareCopies(scripts)).to.deep.equal({ changed: [], missing: [quorum] });
  });

  it("can't be verified for a module that Python has to find", () => {
    const { command } = install('./bin/python3', '-m', 'paxos');
    expect(scriptsOf(command)).to.deep.equal([{ path: 'paxos', digest: undefined, role: 'main' }]);
  });
});
