/**
 * Challenge 4, counters, by gossip alone. Every addition is a rumor, and the value is the sum of all rumors
 * that this node has received. This is correct because gossip delivers each rumor exactly once: unlike a
 * union, a sum must not include a part twice. No service is needed, so a node that is cut off answers like
 * any other, and receives the missing additions after the partition.
 *
 * Additions within a short time are combined into one rumor, so a thousand additions per second do not cause
 * a thousand rumors.
 */
import { asInteger } from '../../wire/schema.ts';
import type { Program } from '../node/node.ts';
import { Rumors } from './gossip/rumors.ts';
import type { GossipStrategy } from './gossip/strategy.ts';

/** Additions within this many ms are combined. */
const COMBINE_MS = 20;
const SIGNED = { min: Number.MIN_SAFE_INTEGER };

export function counterNode(strategy: GossipStrategy): Program {
  return (node) => {
    let value = 0;
    /** The sum of the local additions that have not been published yet. */
    let unpublished = 0;
    const rumors = new Rumors(node, strategy, (delta) => {
      value += asInteger(delta, 'delta', SIGNED);
    });
    const publish = (): void => {
      if (unpublished !== 0) rumors.publish(unpublished);
      unpublished = 0;
    };

    node.on('add', ({ delta: added }) => {
      const delta = asInteger(added, 'delta', SIGNED);
      if (unpublished === 0 && delta !== 0) node.after(COMBINE_MS, publish);
      value += delta;
      unpublished += delta;
      return { type: 'add_ok' };
    });
    node.on('read', () => ({ type: 'read_ok', value }));
  };
}
