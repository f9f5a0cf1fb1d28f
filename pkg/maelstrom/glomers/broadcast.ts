/**
 * Challenge 3, broadcast: every value that one node receives soon reaches all nodes. The node only stores the values.
 * Gossip delivers each value to the other nodes exactly once, and repairs losses.
 *
 * The challenges 3a to 3e differ in how values travel: see the strategies in `gossip/`.
 */
import type { BigJson } from '../json.ts';
import { badShape } from '../../wire/schema.ts';
import type { Program } from '../node/node.ts';
import { Rumors } from './gossip/rumors.ts';
import type { GossipStrategy } from './gossip/strategy.ts';

export function broadcastNode(strategy: GossipStrategy): Program {
  return (node) => {
    const values = new Set<BigJson>();
    const rumors = new Rumors(node, strategy, (value) => values.add(value));

    node.on('broadcast', ({ message }) => {
      if (!['number', 'bigint', 'string'].includes(typeof message) || message === undefined) {
        throw badShape(message, 'message', 'a number or a text');
      }
      if (!values.has(message)) {
        values.add(message);
        rumors.publish(message);
      }
      return { type: 'broadcast_ok' };
    });
    node.on('read', () => ({ type: 'read_ok', messages: [...values] }));
  };
}
