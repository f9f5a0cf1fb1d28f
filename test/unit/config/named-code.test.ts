import { expect } from 'chai';
import { describe, it } from 'mocha';
import { codeNamedIn } from '../../../pkg/config/named-code.ts';

const FOUND: readonly (readonly [experiment: object, code: readonly string[]])[] = [
  [{ protocol: { program: ['python3', './a.py'] } }, ['python3 ./a.py']],
  [{ protocol: { file: './protocol' } }, ['./protocol']],
  [{ gossip: { mode: { file: './a.mjs' } } }, ['./a.mjs']],
  [{ sweep: { 'agreement.rule': ['mean', { file: './a.ts' }] } }, ['./a.ts']],
  [{ nodes: { inputs: { file: 'data.csv', column: 'x' } }, agreement: { rule: 'mean' } }, []],
];

describe('codeNamedIn', () => {
  for (const [experiment, code] of FOUND) {
    it(`lists the scripts and programs that an experiment refers to: ${code.join() || 'none'}`, () => {
      expect(codeNamedIn(experiment)).to.deep.equal(code);
    });
  }
});
