import { expect } from 'chai';
import { describe, it } from 'mocha';
import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { findExecutable } from '../../../../../pkg/maelstrom/workbench/processes/executable.ts';
import { outputSplitter } from '../../../../../pkg/maelstrom/workbench/processes/node-process.ts';
import { expectThrowsLabError } from '../../../../support/experiments/refusal.ts';
import { temporaryFolders } from '../../../../support/temporary.ts';
import { awkwardFolderIn, runSuggestedCommand } from '../../../../support/processes/advice.ts';

const folder = temporaryFolders();

function program(name: string, text: string, mode = 0o755): string {
  const path = join(folder(), name);
  writeFileSync(path, text, { mode });
  return path;
}

describe('findExecutable', () => {
  it('resolves relative paths and symlinks to a canonical path', () => {
    const path = program('node.js', '#!/usr/bin/env node\n');
    const link = join(folder(), 'link');
    symlinkSync(path, link);
    expect(findExecutable(relative(process.cwd(), link))).to.equal(realpathSync(path));
    const binary = program('mine', '\u007fELF');
    expect(findExecutable(binary)).to.equal(realpathSync(binary));
  });

  it("suggests a working chmod command when the file isn't executable", () => {
    const path = join(awkwardFolderIn(folder()), 'node');
    writeFileSync(path, '#!/bin/sh\n');
    runSuggestedCommand(
      expectThrowsLabError(() => findExecutable(path), 'ERR_BIN', 'chmod').message,
    );
    expect(findExecutable(path)).to.equal(path);
  });

  for (const [what, path, ...told] of [
    ["doesn't exist", () => join(folder(), 'nothing'), 'nothing', '--bin'],
    [
      'is a folder',
      () => {
        const made = join(folder(), 'x');
        mkdirSync(made);
        return made;
      },
      'x',
    ],
    ['is not executable', () => program('a', '#!/bin/sh\n', 0o644), 'chmod +x'],
    ['is JavaScript without a shebang', () => program('a.mjs', 'let x'), '#!/usr/bin/env node'],
    ['is Python without a shebang', () => program('a.py', 'x = 1'), '#!/usr/bin/env python3'],
    [
      'has a shebang with a Windows line ending',
      () => program('a.py', '#!/usr/bin/env python3\r\nx = 1'),
      'a.py',
    ],
  ] as const) {
    it(`throws a descriptive ERR_BIN error when the program ${what}`, () => {
      const given = path();
      expectThrowsLabError(() => findExecutable(given), 'ERR_BIN', ...told);
    });
  }
});

describe('outputSplitter', () => {
  it('splits output into lines regardless of chunk boundaries', () => {
    const text = 'a\n\nbc\r\n d \nrest';
    for (let size = 1; size <= text.length; size++) {
      const lines: string[] = [];
      const splitter = outputSplitter((line) => lines.push(line));
      for (let i = 0; i < text.length; i += size) splitter.push(text.slice(i, i + size));
      expect(lines).to.deep.equal(['a', 'bc', ' d ']);
      splitter.end();
      expect(lines.at(-1)).to.equal('rest');
    }
  });

  it('truncates a line that exceeds the length limit', () => {
    const lines: string[] = [];
    const splitter = outputSplitter((line) => lines.push(line), 4);
    for (const chunk of ['123', '456']) splitter.push(chunk);
    // The line is emitted at the limit, so output appears even if the node never writes a newline.
    expect(lines).to.deep.equal(['1234']);
    for (const chunk of ['7\n8', '\n']) splitter.push(chunk);
    expect(lines).to.deep.equal(['1234', '8']);
  });
});
