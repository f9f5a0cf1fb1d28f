/** Tests what a node loads at startup. An experiment starts many nodes at once, and each one pays that cost. */
import { expect } from 'chai';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { NODE_PROGRAM } from '../../../pkg/runtime/program.ts';

describe('the bundled node program', () => {
  // `NODE_PROGRAM` is only a loader, so read the bundle next to it.
  const text = readFileSync(join(dirname(NODE_PROGRAM), 'program.cjs'), 'utf8');

  // Without this test, an empty or unrelated file would pass the tests below.
  it("contains a node's entry point", () => {
    expect(text).to.include('runSpawnedNode').and.include('LabNode');
  });

  // The bundle must leave out the configuration schemas and their libraries, which would double its size and add as
  // much startup time as Node.js itself takes.
  for (const [name, word] of [
    ['zod', '$ZodError'],
    ['yaml', 'YAMLParseError'],
    ['yargs', 'YError'],
  ] as const) {
    it(`excludes ${name}, because the master has already validated the node's configuration`, () => {
      expect(text).to.not.include(word);
    });
  }
});
