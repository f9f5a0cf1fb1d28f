import { expect } from 'chai';
import { describe, it } from 'mocha';
import { float } from '../../../../pkg/algorithms/agreement/arithmetic.ts';
import { mixedValue } from '../../../../pkg/algorithms/agreement/mixing.ts';
import { nodeId } from '../../../../pkg/core/ids.ts';

/** n1 gives n2 a weight of 1/2 and n3 a weight of 1/8, which leaves 3/8 for its own value. */
const PLAN = {
  ids: ['n1', 'n2', 'n3'].map(nodeId),
  weights: { n1: { n2: '1/2', n3: '1/8' } },
};

describe('mixedValue', () => {
  for (const [name, heard, expected] of [
    ["applies each sender's weight to its value", { n2: 16, n3: 80 }, 3 + 8 + 10],
    ['ignores the order in which values arrive', { n3: 80, n2: 16 }, 3 + 8 + 10],
    ["uses the node's own value if n2's is missing", { n3: 80 }, 3 + 4 + 10],
    ["uses the node's own value if n3's is missing", { n2: 16 }, 3 + 8 + 1],
    ["keeps the node's own value if nothing arrives", {}, 8],
  ] as const) {
    it(name, () => {
      const values = Object.entries<number>(heard).map(
        ([id, value]) => [nodeId(id), value] as const,
      );
      expect(mixedValue(float, PLAN, [nodeId('n1'), 8], values)).to.equal(expected);
    });
  }
});
