import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { configOf } from '../../../../pkg/config/load.ts';
import { CodeVersion, differingCode } from '../../../../pkg/lab/code/code-version.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

const IMPORTING = {
  'mine.mjs': "export { default } from './lib/part.mjs';\n",
  'lib/part.mjs': 'export default 1;\n',
};
const nodes = { count: 4, inputs: [0, 1, 2, 3] };
const protocol = (fields: object, faults = {}) => ({
  experiment: 'protocol',
  nodes,
  protocol: { f: 1, ...fields },
  faults,
});
const FILE = { file: './mine.mjs' };
const PYTHON = protocol({ program: ['python3', './mine.py'] });

describe('CodeVersion', () => {
  const folder = temporaryFolders();
  const versionOf = (
    fields: object,
    files: Record<string, string>,
    base = folder(),
  ): CodeVersion => {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(base, name)), { recursive: true });
      writeFileSync(join(base, name), text);
    }
    return new CodeVersion([configOf(fields, { folder: base })]);
  };

  for (const [what, fields, files, edited] of [
    ['a protocol', protocol(FILE), IMPORTING, 'lib/part.mjs'],
    [
      'a file of custom checks',
      protocol({ program: ['true'], checks: './mine.mjs' }),
      IMPORTING,
      'lib/part.mjs',
    ],
    [
      'a custom Byzantine strategy',
      protocol({ program: ['true'] }, { liars: { nodes: 1, strategy: FILE } }),
      IMPORTING,
      'lib/part.mjs',
    ],
    [
      'a custom agreement rule',
      { experiment: 'agreement', nodes, agreement: { f: 1, rule: FILE } },
      IMPORTING,
      'lib/part.mjs',
    ],
    [
      'a custom gossip protocol',
      { experiment: 'gossip', nodes: { count: 4 }, gossip: { mode: FILE } },
      IMPORTING,
      'lib/part.mjs',
    ],
    ['a Node.js program', protocol({ program: ['node', './mine.mjs'] }), IMPORTING, 'lib/part.mjs'],
    [
      'a Python module',
      PYTHON,
      { 'mine.py': 'import a\n', 'a.py': 'from b import x\n', 'b.py': '' },
      'b.py',
    ],
    [
      'a Python package',
      PYTHON,
      { 'mine.py': 'from lib.part import x\n', 'lib/part.py': '' },
      'lib/part.py',
    ],
    [
      'a package with relative imports',
      PYTHON,
      { 'mine.py': 'import lib\n', 'lib/__init__.py': 'from .part import x\n', 'lib/part.py': '' },
      'lib/part.py',
    ],
    [
      'a program with a data file',
      PYTHON,
      { 'mine.py': "open(here / 'values.json')\n", 'values.json': '[]' },
      'values.json',
    ],
    [
      'a shell wrapper',
      protocol({ program: ['sh', './run.sh'] }),
      { 'run.sh': 'exec python3 "$HERE/mine.py"\n', 'mine.py': 'import a\n', 'a.py': '' },
      'a.py',
    ],
    [
      'a script without an extension',
      protocol({ program: ['./mine'] }),
      { mine: '#!/usr/bin/env python3\nimport a\n', 'a.py': '' },
      'a.py',
    ],
  ] as const) {
    it(`detects an edited dependency of ${what}, but ignores a moved folder and changed line endings`, () => {
      const { digests } = versionOf(fields, files);
      const converted = Object.entries(files).map(([name, text]) => [
        name,
        text.replaceAll('\n', '\r\n'),
      ]);
      const copy = versionOf(fields, { ...Object.fromEntries(converted), 'plot.py': 'unrelated' });
      expect(differingCode(digests, copy.digests)).to.equal(undefined);
      const changed = versionOf(fields, { ...files, [edited]: 'export default 2;' });
      expect(differingCode(digests, changed.digests)).to.include(edited.split('/').at(-1));
    });
  }

  it("doesn't treat a program's output files as edited code", () => {
    const base = folder();
    const code = "open('./notes', 'a')\nSEEN = 'seen.txt'\n";
    const version = versionOf(PYTHON, { 'mine.py': code, notes: '', 'seen.txt': '' }, base);
    for (const name of ['notes', 'seen.txt']) writeFileSync(join(base, name), 'more');
    expect(version.edited).to.equal(undefined);
  });

  it("detects an edit during a run, but ignores a file that's saved unchanged", () => {
    const base = folder();
    const version = versionOf(protocol(FILE), IMPORTING, base);
    writeFileSync(join(base, 'lib/part.mjs'), IMPORTING['lib/part.mjs']);
    expect(version.edited).to.equal(undefined);
    writeFileSync(join(base, 'lib/part.mjs'), 'export default 22;');
    expect(version.edited).to.include('lib/part.mjs');
  });
});
