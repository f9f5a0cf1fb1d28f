/** Where real processes race, the seed decides the order, and the IDs don't. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';

/** n1 sends at 600 ms, n3 has a timer at 700 ms, and a node that restarts says so. The check reports what one node saw. */
const OBSERVER = `export default {
  state: () => ({ seen: [] }),
  start(node, saved) {
    if (saved) return node.broadcast('hello');
    node.save(true);
    if (node.id !== 'n2') node.after(node.id === 'n1' ? 600 : 700, 'go');
  },
  timer(node) { if (node.id === 'n1') node.send('n3', 'message'); else node.state.seen.push('timer'); },
  message(node, text) { node.state.seen.push(text); },
  down(node, peer) { node.state.seen.push(peer); },
  checks: { seen: ({ nodes, settings }) => '<' + nodes[settings.index].state.seen.join(' ') + '>' },
};`;

const during = (fault: string, nodes: readonly string[], more: object = {}) => ({
  fault,
  nodes,
  atMs: 500,
  forMs: 500,
  ...more,
});

describe('the simulator', () => {
  const inline = inlineProtocols();

  async function ordersAt(index: number, schedule: readonly object[]): Promise<readonly string[]> {
    const protocol = { f: 2, forMs: 1500, settings: { index } };
    const experiment = inline(OBSERVER, {
      nodes: { count: 3 },
      network: {},
      protocol,
      faults: { schedule },
    });
    const orders = new Set<string>();
    for (let seed = 1; seed <= 12; seed++) {
      const { checks } = await run(experiment, { engine: 'sim', seed });
      orders.add(/<(.*)>/.exec(checks.find(({ name }) => name === 'seen')!.detail)![1]!);
    }
    return [...orders];
  }

  it('reports two nodes that crash together in either order', async () => {
    const orders = await ordersAt(2, [{ fault: 'crash', nodes: ['n1', 'n2'], atMs: 500 }]);
    expect(orders).to.have.members(['n1 n2 timer', 'n2 n1 timer']);
  });

  it("fires a timer before or after a pause's messages and crash notices, which stay in order", async () => {
    const orders = await ordersAt(2, [
      during('pause', ['n3']),
      { fault: 'crash', nodes: ['n1'], atMs: 800 },
    ]);
    expect(orders).to.have.members(['message n1 timer', 'timer message n1']);
  });

  it('restarts nodes in either order, even if another fault is listed between them', async () => {
    const schedule = [
      during('restart', ['n1']),
      during('loss', ['n3'], { share: 0.01 }),
      during('restart', ['n2']),
    ];
    expect(await ordersAt(0, schedule)).to.have.members(['', 'n2 hello']);
  });
});
