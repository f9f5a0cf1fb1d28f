/** Tests the note about messages that flow forever. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { explore, run } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';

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
