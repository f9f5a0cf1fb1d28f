import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Random, hashedFloat, murmur3 } from '../../../pkg/core/random.ts';

const bytes = (text: string): number[] => [...Buffer.from(text)];
const draw = (random: Random, count: number): number[] =>
  Array.from({ length: count }, () => random.uint32());

describe('Random', () => {
  it('produces the published xoshiro128** 1.1 sequence', () => {
    // The expected values match the reference implementation, xoshiro128starstar.c (prng.di.unimi.it). Rust's
    // rand_xoshiro crate uses the same test vector.
    const random = Random.fromSeed(0);
    random.restore(Int32Array.of(1, 2, 3, 4), 0);
    expect(draw(random, 10)).to.deep.equal([
      11520, 0, 5927040, 70819200, 2031721883, 1637235492, 1287239034, 3734860849, 3729100597,
      4258142804,
    ]);
  });

  it('uses a hash that matches the published MurmurHash3 x86_32 test vectors', () => {
    const vectors: [string, number, number][] = [
      ['', 0, 0],
      ['', 1, 0x514e28b7],
      ['', 0xffffffff, 0x81f16f39],
      ['a', 0x9747b28c, 0x7fa09ea6],
      ['hello', 0, 0x248bfa47],
      ['Hello, world!', 0x9747b28c, 0x24884cba],
      ['The quick brown fox jumps over the lazy dog', 0x9747b28c, 0x2fa826cd],
    ];
    for (const [text, seed, want] of vectors) expect(murmur3(bytes(text), seed)).to.equal(want);
  });

  it('produces the same sequence for the same seed, and a different one for another seed', () => {
    expect(draw(Random.fromSeed(7), 20)).to.deep.equal(draw(Random.fromSeed(7), 20));
    expect(draw(Random.fromSeed(7), 20)).to.not.deep.equal(draw(Random.fromSeed(8), 20));
  });

  it('forks the same stream for the same label, regardless of how many numbers the parent has generated', () => {
    const parent = Random.fromSeed(1);
    const early = draw(parent.fork('node:n1'), 5);
    draw(parent, 100);
    expect(draw(parent.fork('node:n1'), 5)).to.deep.equal(early);
    expect(draw(parent.fork('node:n2'), 5)).to.not.deep.equal(early);
    expect(draw(parent.fork('node:ñ'), 5)).to.not.deep.equal(draw(parent.fork('node:n'), 5));
  });

  it('generates uniformly distributed integers below a bound', () => {
    const random = Random.fromSeed(3);
    const counts = [0, 0, 0, 0, 0, 0, 0];
    for (let i = 0; i < 70_000; i++) counts[random.integer(7)]! += 1;
    // Binomial(70000, 1/7) has mean 10000 and standard deviation 92.6. We allow six standard deviations, or 556.
    for (const count of counts) expect(count).to.be.within(9444, 10556);
  });

  it('generates floats in [0, 1) with a mean of 0.5 @slow', () => {
    const random = Random.fromSeed(4);
    let sum = 0;
    for (let i = 0; i < 100_000; i++) {
      const value = random.float();
      expect(value >= 0 && value < 1).to.equal(true);
      sum += value;
    }
    // The standard error is 1 / sqrt(12 * 100000) = 0.00091. We allow six standard errors, or 0.0055.
    expect(sum / 100_000).to.be.within(0.4945, 0.5055);
  });

  it('samples a geometric distribution with mean 1 / p', () => {
    const random = Random.fromSeed(5);
    let sum = 0;
    for (let i = 0; i < 100_000; i++) sum += random.geometric(0.25);
    // With mean 4 and variance 12, the standard error is 0.011. We allow six standard errors, or 0.066.
    expect(sum / 100_000).to.be.within(3.934, 4.066);
    expect(random.geometric(1)).to.equal(1);
    expect(random.geometric(0)).to.equal(Infinity);
  });

  it('samples an exponential distribution with the requested mean', () => {
    const random = Random.fromSeed(6);
    let sum = 0;
    for (let i = 0; i < 100_000; i++) sum += random.exponential(10);
    // The standard error is 10 / sqrt(100000) = 0.032. We allow six standard errors, or 0.19.
    expect(sum / 100_000).to.be.within(9.81, 10.19);
  });

  it('shuffles without losing or repeating an item', () => {
    const shuffled = Random.fromSeed(9).shuffle([1, 2, 3, 4, 5, 6, 7, 8]);
    expect(shuffled.toSorted((a, b) => a - b)).to.deep.equal([1, 2, 3, 4, 5, 6, 7, 8]);
    expect(shuffled).to.not.deep.equal([1, 2, 3, 4, 5, 6, 7, 8]);
  });

  it('hashes three 32-bit words to the MurmurHash3 of their 12 bytes', () => {
    const cases: [number, number, number][] = [
      [0, 0, 0],
      [1, 2, 3],
      [0xffffffff, 0x80000000, 7],
    ];
    for (const words of cases) {
      const memory = new DataView(new ArrayBuffer(12));
      for (const [index, word] of words.entries()) memory.setUint32(4 * index, word, true);
      const hash = murmur3([...new Uint8Array(memory.buffer)], 0);
      expect(hashedFloat(...words)).to.equal(hash / 2 ** 32);
    }
  });

  it('forks distinct streams for distinct non-ASCII labels', () => {
    const parent = Random.fromSeed(1);
    const labels = ['Zürich', 'Zurich', 'Z\u00fcric', '東京', 'a\u{1f426}'];
    const first = labels.map((label) => parent.fork(label).uint32());
    expect(new Set(first).size).to.equal(labels.length);
  });
});
