/**
 * Challenge 3, broadcast: every value sent to one node must quickly reach all nodes. The node itself only stores the
 * values. The gossip layer delivers each value to the other nodes exactly once and recovers from message loss.
 *
 * Challenges 3a through 3e differ in how values are propagated. See the strategies in `gossip/`.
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
        throw badShape(message, 'message', 'a number or a string');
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
