/** What a node loads: a lab starts many at once, and each of them pays for it. */
import { expect } from 'chai';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { NODE_PROGRAM } from '../../../pkg/runtime/program.ts';

describe('lab: the program of nodes', () => {
  // What starts it is only a loader.
  const text = readFileSync(join(dirname(NODE_PROGRAM), 'program.cjs'), 'utf8');

  it('is that of a node', () => {
    expect(text).to.include('cmd/node.js');
  });

  // With its schemas, the bundle would be twice as large, and cost a node as much as Node's own start.
  for (const [name, word] of [
    ['zod', '$ZodError'],
    ['yaml', 'YAMLParseError'],
    ['yargs', 'YError'],
  ] as const) {
    it(`holds no ${name}: what a node is handed was validated by the master`, () => {
      expect(text).to.not.include(word);
    });
  }
});
