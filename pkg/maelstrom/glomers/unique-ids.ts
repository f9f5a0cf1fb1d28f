/**
 * Challenge 2, unique ids: an id consists of the id of the node, and a number that the node has not used before. Nodes
 * have different ids and each uses a number only once, so no two results are equal. No communication is needed, so a
 * node that is cut off continues at full speed.
 *
 * A restarted node counts from 1 again, so the id also contains the node's incarnation.
 */
import type { Node } from '../node/node.ts';

export function uniqueIdsNode(node: Node): void {
  let generated = 0;
  node.on('generate', () => {
    generated += 1;
    return { type: 'generate_ok', id: `${node.id}-${node.incarnation}-${generated}` };
  });
}
