/** Runs that violate no property but still look suspicious, so they must get a note or an "unknown" verdict. */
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

describe('the note about endless message loops', () => {
  const experimentWith = inlineProtocols();
  const NOTE = 'no timer or request behind them';

  for (const [what, handlers, isNoted] of [
    [
      "nodes acknowledge each other's acknowledgments",
      "start: (node) => node.broadcast('hi'), message: (node, _, from) => node.send(from, 'ack')",
      true,
    ],
    [
      'nodes only acknowledge heartbeats',
      "start: (node) => node.self === 'n1' && node.after(1, 't'), timer(node) { node.broadcast('hi'); node.after(1, 't'); }, message: (node, body, from) => body === 'hi' && node.send(from, 'ack')",
      false,
    ],
    [
      'the exchange stopped long before the run ended',
      'start: (node) => node.broadcast(12), message: (node, n, from) => n > 0 && node.send(from, n - 1)',
      false,
    ],
  ] as const) {
    it(`${isNoted ? 'appears' : "doesn't appear"} if ${what}`, async () => {
      const experiment = experimentWith(`export default { ${handlers} };`, {
        protocol: { forMs: 500 },
      });
      const { verdict, checks } = await run(experiment);
      expect([verdict, checks.some(({ detail }) => detail.includes(NOTE))]).to.deep.equal([
        'pass',
        isNoted,
      ]);
      expect((explore(experiment).notes ?? []).join().includes(NOTE)).to.equal(isNoted);
    });
  }

  it("doesn't appear if the exchange stopped just before the run ended", async () => {
    const code = `export default {
      start: (node) => node.self === 'n1' && node.broadcast(13),
      message: (node, n, from) => n > 0 && node.send(from, n - 1),
    };`;
    const fields = { protocol: { forMs: 100 }, nodes: { count: 2 }, network: { delayMs: 5 } };
    const { checks } = await run(experimentWith(code, fields));
    expect(JSON.stringify(checks)).not.to.include(NOTE);
  });
});
