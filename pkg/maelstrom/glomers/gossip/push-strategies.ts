/**
 * The gossip strategies without rounds: rumors are pushed at once, or after a short batching window.
 *
 * | strategy   | pushes to                                   | losses are repaired by             |
 * | ---------- | ------------------------------------------- | ---------------------------------- |
 * | `flood`    | the given neighbours, except the sender     | nothing                            |
 * | `topology` | the same                                    | receipts, and probing silent peers |
 * | `tree`     | neighbours in a tree that the nodes compute | digests                            |
 * | `direct`   | all nodes, from the origin                  | digests                            |
 */
import type { NodeId } from '../../../core/ids.ts';
import type { RumorRoutes } from '../../../algorithms/gossip/reliable/context.ts';
import { tree as treeGraph } from '../../../algorithms/topology/maelstrom-graphs.ts';
import type { Node } from '../../node/node.ts';
import { LaggardDetector } from './laggards.ts';
import type { GossipOutbox, RumorForwarder, GossipStrategy } from './strategy.ts';

/** On a tree nothing arrives twice. On other graphs the engine ignores what it already has. */
export const floodStrategy: GossipStrategy = {
  settings: { syncMs: Infinity },
  sendsDigests: false,
  start: (node, outbox, neighbours) => windowedForwarder(node, outbox, 0, toNeighbours(neighbours)),
};

export const topologyStrategy: GossipStrategy = {
  settings: { receipts: true, ackMs: 50, askMs: 1000, askMsMax: 4000 },
  sendsDigests: false,
  start: (node, outbox, neighbours) => windowedForwarder(node, outbox, 0, toNeighbours(neighbours)),
};

/** The number of children in the tree. With 25 nodes, each is at most two links from the root. */
const BRANCHING = 4;

export const treeStrategy: GossipStrategy = {
  settings: {},
  sendsDigests: true,
  start(node, outbox) {
    const indices = treeGraph(node.ids.length, BRANCHING)[node.ids.indexOf(node.id)] ?? [];
    const neighbours = indices.flatMap((index) => node.ids[index] ?? []);
    return windowedForwarder(
      node,
      outbox,
      0,
      toNeighbours(() => neighbours),
    );
  },
};

/** @param windowMs Rumors published within this time are sent together. */
export function directStrategy(windowMs: number): GossipStrategy {
  return {
    settings: {},
    sendsDigests: true,
    start: (node, outbox) =>
      windowedForwarder(node, outbox, windowMs, (_, from) =>
        from === undefined ? node.others : [],
      ),
  };
}

function toNeighbours(neighbours: () => readonly NodeId[]): RumorRoutes {
  return (_, from) => neighbours().filter((id) => id !== from);
}

/** @param windowMs The time from the first queued rumor until all queues are sent. */
function windowedForwarder(
  node: Node,
  outbox: GossipOutbox,
  windowMs: number,
  routes: RumorRoutes,
): RumorForwarder {
  const laggards = new LaggardDetector(node, outbox);
  let isScheduled = false;
  const flush = (): void => {
    isScheduled = false;
    outbox.send(node.others);
  };
  return {
    routes,
    beforeBatch(from, batch) {
      if (laggards.shouldSendDigest(from, batch)) outbox.send([from], { always: true });
    },
    afterBatch: () => {},
    onRumorsQueued() {
      if (windowMs === 0) flush();
      else if (!isScheduled) node.after(windowMs, flush);
      isScheduled = windowMs > 0;
    },
  };
}
