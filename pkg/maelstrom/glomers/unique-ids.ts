/**
 * Challenge 2, unique IDs. Each ID combines the node's ID with a counter. Node IDs are distinct and a node never reuses
 * a counter value, so IDs can't collide. This requires no communication, so partitions don't slow a node down.
 *
 * The counter resets when a node restarts, so the ID also includes an incarnation number that changes on restart.
 */
import type { Node } from '../node/node.ts';

export function uniqueIdsNode(node: Node): void {
  let generated = 0;
  node.on('generate', () => {
    generated += 1;
    return { type: 'generate_ok', id: `${node.id}-${node.incarnation}-${generated}` };
  });
}
