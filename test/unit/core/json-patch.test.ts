import { expect } from 'chai';
import { describe, it } from 'mocha';
import { applyPatch, diff } from '../../../pkg/core/json-patch.ts';
import type { Json } from '../../../pkg/core/json.ts';
import { Random } from '../../../pkg/core/random.ts';

const KEYS = ['a', 'b/c', '~1', '', '0', 'length', 'constructor'];

function draw(random: Random, depth: number): Json {
  const kind = random.integer(depth === 0 ? 2 : 6);
  if (kind < 2) return [null, 1, 'x'][random.integer(3)] ?? null;
  if (kind < 4) return Array.from({ length: random.integer(5) }, () => draw(random, depth - 1));
  return Object.fromEntries(
    KEYS.filter(() => random.chance(0.5)).map((key) => [key, draw(random, depth - 1)]),
  );
}

describe('JSON patches', () => {
  it('transform any value into any other without mutating the original', () => {
    const random = Random.fromSeed(1);
    for (let i = 0; i < 2000; i++) {
      const [before, after] = [draw(random, 3), draw(random, 3)];
      const text = JSON.stringify(before);
      expect(applyPatch(before, diff(before, after))).to.deep.equal(after);
      expect(JSON.stringify(before)).to.equal(text);
    }
  });

  it('contain a single "add" operation when an item is appended to an array', () => {
    expect(diff({ log: [1, 2] }, { log: [1, 2, 3] })).to.deep.equal([
      { op: 'add', path: '/log/2', value: 3 },
    ]);
  });

  it("are rejected when their path doesn't exist in the target", () => {
    for (const path of ['/log/5', '/other/0', '/__proto__/x'])
      expect(applyPatch({ log: [] }, [{ op: 'add', path, value: 1 }])).to.equal(undefined);
  });
});
