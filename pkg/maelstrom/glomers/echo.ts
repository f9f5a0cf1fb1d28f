/**
 * Challenge 1, echo: the basic form of every node. A handler gets a message of some type, and returns the reply. The
 * library handles `msg_id` and `in_reply_to`.
 */
import type { Node } from '../node/node.ts';

export function echoNode(node: Node): void {
  node.on('echo', ({ echo: text }) => ({
    type: 'echo_ok',
    ...(text === undefined ? {} : { echo: text }),
  }));
}
