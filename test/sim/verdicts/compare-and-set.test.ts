/** Tests how the checks treat a rejected compare-and-set. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { explore, run, search } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';

const storeWith = (accepts: string): string => `export default {
  state: () => ({ value: null }),
  request(node, request) {
    const { state } = node, { value, from, to } = request.args;
    if (request.name === 'read') return node.answer(request, state.value);
    if (request.name === 'cas' && !(${accepts})) return node.answer(request, false);
    state.value = value ?? to;
    node.answer(request, true);
  },
};`;

/** Builds requests that write 1 and then perform each compare-and-set (cas). */
const requestsFor = (...swaps: (readonly [number, number])[]) =>
  [
    { name: 'write', args: { key: 'k', value: 1 } },
    ...swaps.map(([from, to]) => ({ name: 'cas', args: { key: 'k', from, to } })),
  ].map((request, i) => ({ ...request, node: 'n1', atMs: 20 * i }));

describe('a compare-and-set that returns false', () => {
  const experimentWith = inlineProtocols();
  const NOTE = 'would have accepted it';

  for (const [what, accepts, swaps, verdict, isNoted] of [
    ["the stored value doesn't match", 'state.value === from', [[5, 2]], 'pass', false],
    ['the store rejects every valid swap', 'false', [[1, 2]], 'unknown', true],
    [
      'the store rejects only some valid swaps',
      'state.value === from && to === 2',
      [
        [1, 2],
        [2, 3],
      ],
      'pass',
      true,
    ],
  ] as const) {
    it(`results in "${verdict}" if ${what}`, async () => {
      const protocol = { requests: requestsFor(...swaps) };
      const experiment = experimentWith(storeWith(accepts), { protocol, nodes: { count: 1 } });
      const [result, explored] = [await run(experiment), explore(experiment)];
      const { detail } = result.checks.find(({ name }) => name === 'linearizable')!;
      const said = [...explored.leftOut, ...(explored.notes ?? [])].join();
      expect([result.verdict, detail.includes(NOTE)]).to.deep.equal([verdict, isNoted]);
      expect([explored.verdict, said.includes(NOTE)]).to.deep.equal([verdict, isNoted]);
    });
  }

  it('makes simulation testing report "unknown" if no swap ever succeeds', async () => {
    const protocol = {
      load: { rate: 50, forMs: 200, keys: 1, operations: { read: 1, write: 1, cas: 2 } },
    };
    for (const [accepts, verdict] of [
      ['false', 'unknown'],
      ['state.value === from', 'pass'],
    ] as const) {
      const experiment = experimentWith(storeWith(accepts), { protocol, nodes: { count: 1 } });
      expect((await search(experiment, { runs: 200, seed: 1, jobs: 1 })).verdict).to.equal(verdict);
    }
  });
});
