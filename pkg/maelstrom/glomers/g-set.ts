/**
 * A grow-only set. This is the challenge 3 broadcast with different message types. Elements are compared as JSON.
 *
 * It shows why broadcast doesn't need ordering. Set union is commutative and idempotent, so reordered or duplicated
 * elements don't change the result, and the set converges without any coordination.
 */
import { jsonText, type BigJson } from '../json.ts';
import { badShape } from '../../wire/schema.ts';
import type { Program } from '../node/node.ts';
import { Rumors } from './gossip/rumors.ts';
import type { GossipStrategy } from './gossip/strategy.ts';

export function gSetNode(strategy: GossipStrategy): Program {
  return (node) => {
    const elements = new Map<string, BigJson>();
    const put = (element: BigJson): void => {
      elements.set(jsonText(element), element);
    };
    const rumors = new Rumors(node, strategy, put);

    node.on('add', ({ element }) => {
      if (element === undefined) throw badShape(element, 'element', 'a value');
      if (!elements.has(jsonText(element))) {
        put(element);
        rumors.publish(element);
      }
      return { type: 'add_ok' };
    });
    node.on('read', () => ({ type: 'read_ok', value: [...elements.values()] }));
  };
}
