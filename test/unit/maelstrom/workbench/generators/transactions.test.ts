import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Random } from '../../../../../pkg/core/random.ts';
import type { Invocation } from '../../../../../pkg/maelstrom/workbench/generators/generator.ts';
import { registerGenerator } from '../../../../../pkg/maelstrom/workbench/generators/registers.ts';
import {
  ActiveKeys,
  transactionSource,
} from '../../../../../pkg/maelstrom/workbench/generators/transactions.ts';

describe('ActiveKeys', () => {
  it('chooses each key twice as often as the previous key', () => {
    const keys = new ActiveKeys(4, Infinity, Random.fromSeed(1));
    const counts = [0, 0, 0, 0];
    for (let i = 0; i < 15_000; i++) {
      const key = keys.draw();
      counts[key] = (counts[key] ?? 0) + 1;
    }
    // The expected shares are 1/15, 2/15, 4/15, and 8/15. The tolerance of 250 covers four standard deviations.
    for (const [i, count] of counts.entries()) {
      expect(count).to.be.within(1000 * 2 ** i - 250, 1000 * 2 ** i + 250);
    }
  });

  it('retires a key that reaches its write limit and never writes the same value to a key twice', () => {
    const keys = new ActiveKeys(3, 16, Random.fromSeed(2));
    const steps = Array.from({ length: 2000 }, () => keys.drawStep());
    const writes = steps.flatMap(({ key, value }) => (value === undefined ? [] : [{ key, value }]));
    // Reads and writes are equally likely, but 1 write in 17 is discarded for exceeding its key's limit. We therefore
    // expect 970 writes in 2,000 steps, with a standard deviation of 22.
    expect(writes.length).to.be.within(880, 1060);
    expect(new Set(writes.map(({ key, value }) => `${key}=${value}`)).size).to.equal(writes.length);
    expect(Math.max(...writes.map(({ value }) => value))).to.equal(16);
    const first = writes.filter(({ key }) => key === writes[0]?.key).map(({ value }) => value);
    expect(first).to.deep.equal(first.map((_, i) => i + 1));
    expect(keys.end).to.be.within(writes.length / 16, writes.length / 16 + 4);
  });
});

describe('transactionSource', () => {
  it('generates transactions of 1 to 4 steps, about half of which are reads', () => {
    const options = {
      keyCount: 10,
      maxTxnLength: 4,
      maxWritesPerKey: 16,
      write: 'append',
    } as const;
    const next = transactionSource(options, Random.fromSeed(3));
    const txns = Array.from(
      { length: 2000 },
      () => next().value as readonly (readonly unknown[])[],
    );
    const lengths = txns.map(({ length }) => length);
    for (const length of [1, 2, 3, 4]) {
      expect(lengths.filter((l) => l === length).length).to.be.within(420, 580);
    }
    const steps = txns.flat();
    const reads = steps.filter(([f]) => f === 'r');
    expect(reads.length / steps.length).to.be.closeTo(0.5, 0.03);
    expect(reads.every(([, , value]) => value === null)).to.equal(true);
  });
});

describe('registerGenerator', () => {
  it('assigns one key to each group of 2n workers (for n nodes) and makes half of the workers read-only', () => {
    const generator = registerGenerator(2, Random.fromSeed(4));
    const next = (index: number, process = index) => generator.next({ index, process, nowMs: 0 });
    const keys = Array.from({ length: 8 }, (_, index) => {
      const invocation = next(index);
      return invocation !== undefined && 'value' in invocation
        ? (invocation.value as [number])[0]
        : -1;
    });
    expect(keys).to.deep.equal([0, 0, 0, 0, 1, 1, 1, 1]);
    const kinds = (index: number) =>
      new Set(Array.from({ length: 50 }, () => (next(index) as { f: string }).f));
    expect(kinds(1)).to.deep.equal(new Set(['read']));
    expect(kinds(2)).to.deep.equal(new Set(['write', 'cas']));
  });

  it('moves to the next key once 20 client processes have used the current one', () => {
    const generator = registerGenerator(1, Random.fromSeed(5));
    const keys = Array.from({ length: 50 }, (_, i) => {
      const next = generator.next({ index: 0, process: 2 * i, nowMs: 0 });
      const [key] = (next as Invocation).value as [number];
      return key;
    });
    expect(keys).to.deep.equal(keys.map((_, i) => Math.floor(i / 20)));
  });
});
