/** Runs that are too large for every node to keep a copy of every list. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { expectPass } from '../../support/experiments/during.ts';
import { inlineProtocols, type InlineFields } from '../../support/experiments/inline-protocol.ts';

describe("a node's lists of IDs", () => {
  const inline = inlineProtocols();
  const experimentOf = (code: string, fields: InlineFields) =>
    inline(code, fields) as ExperimentInput<'protocol'>;

  for (const count of [5, 250]) {
    it(`are its own arrays, with ${count} nodes`, async () => {
      const code = `export default { start(node) {
        const lists = [node.ids, node.founders, node.peers];
        const seen = lists.map((list) => [list instanceof Array, list.length, list[1]]);
        for (const list of lists) list.reverse().length = 2;
        const kept = [node.ids[0], node.founders.length, node.peers[0], node.up.length];
        node.peers = 'mine';
        node.send(node.id === 'n3' ? 'n1' : 'n3', {});
        node.decide([...seen, kept, node.peers]);
      }, message() {} };`;
      const result = await run(experimentOf(code, { nodes: { count } }));
      expectPass(result);
      const last = `n${count}`;
      const all = [true, count, 'n2'];
      for (const [place, second] of [
        [0, 'n3'],
        [3, 'n2'],
      ] as const)
        expect(result.nodes[place]).to.deep.include({
          decision: [all, all, [true, count - 1, second], [last, 2, last, count - 1], 'mine'],
        });
    });

    it(`follow crashes, restarts, and joins, with ${count} nodes`, async () => {
      const code = `const note = (node) => void node.state.away.push(node.peers.filter((id) => !node.up.includes(id)).join());
        export default {
          state: () => ({ away: [] }),
          ...Object.fromEntries(['start', 'down', 'back'].map((name) => [name, (node) => node.id === 'n1' && note(node)])),
        };`;
      const schedule = [
        { fault: 'restart', nodes: ['n3'], atMs: 10, forMs: 30 },
        { fault: 'crash', nodes: ['n2'], atMs: 20 },
        { fault: 'join', nodes: ['n4'], atMs: 30 },
      ];
      const fields = { nodes: { count }, protocol: { f: 1, forMs: 60 }, faults: { schedule } };
      const { nodes } = await run(experimentOf(code, fields));
      expect(nodes[0]).to.deep.include({
        state: { away: ['n4', 'n3,n4', 'n2,n3,n4', 'n2,n3', 'n2'] },
      });
    });
  }
});

describe('gossip on more than 1,000 nodes', () => {
  it('reaches nodes that restart, join, or are partitioned', async () => {
    const schedule = [
      { fault: 'restart', nodes: ['n2'], atMs: 0, forMs: 50 },
      { fault: 'partition', nodes: 100, atMs: 0, forMs: 300 },
      { fault: 'join', nodes: ['n1001'], atMs: 100 },
    ] as const;
    const result = await run({
      experiment: 'gossip',
      seed: 1,
      nodes: { count: 1001 },
      gossip: { mode: 'push-pull', messages: { count: 1, from: ['n1'] } },
      faults: { schedule: [...schedule] },
    });
    expectPass(result);
    expect(result.nodes[1000]).to.include({ joinedMs: 100, delivered: 1 });
    expect(result.rumors[0]).to.include({ delivered: 1000 });
  });
});
