/** Data is copied on its way into and out of a protocol, so mutations can't leak through shared references. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { protocolRunner } from '../../support/experiments/own-protocol.ts';

const RESTART = { fault: 'restart', nodes: ['n2'], forMs: 20 };

const decisionsOf = ({ nodes }: { nodes: readonly { decision: unknown }[] }): unknown[] =>
  nodes.map(({ decision }) => decision);

describe("a protocol's sandbox", () => {
  const simulate = protocolRunner();

  it('restores saved state after a restart, without any unsaved changes', async () => {
    const code = `export default {
      state: () => ({ list: [] }),
      start(node, saved) {
        if (saved) node.state.list = saved;
        else node.save(['first']);
        node.after(1, 'change');
        node.after(300, 'end');
      },
      timer(node, name) {
        if (name === 'change') node.state.list.push('not saved');
        else node.decide(node.state.list.length);
      },
    };`;
    const schedule = [50, 150].map((atMs) => ({ ...RESTART, atMs }));
    for (const twice of [false, true]) {
      const result = await simulate(code, { protocol: { f: 1, twice }, faults: { schedule } });
      expect(result.verdict).to.equal('pass');
      expect(decisionsOf(result)[1], `twice: ${twice}`).to.equal(2);
    }
  });

  it("keeps a node's changes to settings, peers, and requests private to that node", async () => {
    const code = `export default {
      start(node) {
        node.settings.list.push(1);
        node.peers.reverse();
        node.ids.length = 0;
        node.broadcast({ list: [1] });
      },
      message(node, message) {
        message.list.push(2);
        node.decide(node.settings.list);
      },
      request(node, request) {
        request.args.list.push(3);
        node.answer(request, request.args.list);
      },
    };`;
    const requests = [{ atMs: 10, node: 'n1', name: 'add', args: { list: [0] } }];
    const result = await simulate(code, {
      protocol: { requests, settings: { list: [0] } },
      nodes: { count: 2 },
    });
    expect(result.checks.filter(({ verdict }) => verdict !== 'pass')).to.deep.equal([]);
    expect(decisionsOf(result)).to.deep.equal([
      [0, 1],
      [0, 1],
    ]);
    const { config } = result;
    expect(config.experiment === 'protocol' && config.protocol.requests[0]?.args).to.deep.equal({
      list: [0],
    });
  });

  it('provides a structuredClone that copies built-in types and cycles, and rejects functions', async () => {
    const code = `export default {
      start(node) {
        const given = { map: new Map([[1, { a: 1 }]]), set: new Set([NaN]), date: new Date(5), bytes: new Uint8Array([7]), none: undefined };
        given.self = given;
        const copy = structuredClone(given);
        copy.map.get(1).a = 2;
        let refused;
        try { structuredClone(() => 1); } catch (error) { refused = error.name; }
        node.decide([
          given.map.get(1).a, copy.map instanceof Map, copy.set.has(NaN), copy.date.getTime(), copy.bytes[0],
          copy.self === copy, 'none' in copy, refused,
        ]);
      },
    };`;
    const [decision] = decisionsOf(await simulate(code, { nodes: { count: 1 } }));
    expect(decision).to.deep.equal([1, true, true, 5, 7, true, true, 'TypeError']);
  });

  it('refuses to clone a Temporal value, as Node.js does, instead of emptying it', async () => {
    const code = `export default {
      start(node) {
        try { node.decide(structuredClone(new Temporal.Instant(0n))); } catch (error) { node.decide(error.message); }
      },
    };`;
    const [decision] = decisionsOf(await simulate(code, { nodes: { count: 1 } }));
    expect(decision).to.include('Temporal.Instant');
  });

  it('disposes of a top-level "using" resource after loading, and of a local one after its block', async () => {
    const code = `const closed = [];
      const resource = (name) => ({ [Symbol.dispose]: () => closed.push(name) });
      using top = resource('top');
      export default { start(node) { { using local = resource('local'); } node.decide(closed); } };`;
    const [decision] = decisionsOf(await simulate(code, { nodes: { count: 1 } }));
    expect(decision).to.deep.equal(['top', 'local']);
  });

  it("keeps one check's changes to node state from affecting another check", async () => {
    const code = `export default {
      state: () => ({ list: [2, 1] }),
      start: (node) => node.decide(0),
      checks: {
        sorts: ({ nodes }) => void nodes[0].state.list.sort(),
        looks: ({ nodes }) => nodes[0].state.list[0] === 2,
      },
    };`;
    expect((await simulate(code)).verdict).to.equal('pass');
  });
});
