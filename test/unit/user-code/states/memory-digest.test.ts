import { expect } from 'chai';
import { describe, it } from 'mocha';
import { runInNewContext } from 'node:vm';
import { MemoryDigest } from '../../../../pkg/user-code/states/memory-digest.ts';

const VALUES = [
  '({})',
  'Object.create(null)',
  'Object.create({ inherited: 1 })',
  'new (class A {})()',
  '[]',
  'new Set()',
  'new Set([1])',
  'new Map()',
  ...[1, 2].flatMap((n) => [
    `new (class extends Date { valueOf() { return 0; } })(${n})`,
    `new (class extends Set { *[Symbol.iterator]() {} })([${n}])`,
    `new (class extends Map { [Symbol.iterator]() { return this.values(); } })([[${n}, 0]])`,
  ]),
  '({ a: 1, b: 2 })',
  '({ b: 2, a: 1 })',
  '"\\ud800"',
  '"\\ud801"',
  '"\\ufffd"',
  '"\\ud800\\udc00"',
  '0',
  '-0',
];

describe('MemoryDigest', () => {
  const digest = new MemoryDigest([]);
  const digests = (): readonly string[] => VALUES.map((code) => digest.of([runInNewContext(code)]));

  it('gives different digests to observably different values, such as 0 and -0', () => {
    expect(new Set(digests()).size).to.equal(VALUES.length);
  });

  it('gives equal values the same digest, in any realm', () => {
    expect(digests()).to.deep.equal(digests());
  });
});
