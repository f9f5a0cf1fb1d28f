/**
 * Challenge 4, counters, using only gossip. Each addition is a rumor, and the counter's value is the sum of all rumors
 * that this node has received. This relies on exactly-once delivery because, unlike set union, addition isn't
 * idempotent. There's no dependency on a service, so a partitioned node keeps responding and catches up once the
 * partition heals.
 *
 * Additions that arrive close together are combined, so a thousand additions per second don't create a thousand rumors.
 */
import { asInteger } from '../../wire/schema.ts';
import type { Program } from '../node/node.ts';
import { Rumors } from './gossip/rumors.ts';
import type { GossipStrategy } from './gossip/strategy.ts';

/** The window for combining additions into one rumor. */
const COMBINE_MS = 20;
const SIGNED = { min: Number.MIN_SAFE_INTEGER };

export function counterNode(strategy: GossipStrategy): Program {
  return (node) => {
    let value = 0;
    /** The sum of the local additions that haven't been published yet. */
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
