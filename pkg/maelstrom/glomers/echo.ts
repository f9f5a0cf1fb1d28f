/**
 * Challenge 1, echo, which shows the basic structure of a node. A handler receives messages of one type and returns the
 * response. The library takes care of `msg_id` and `in_reply_to`.
 */
import type { Node } from '../node/node.ts';

export function echoNode(node: Node): void {
  node.on('echo', ({ echo: text }) => ({
    type: 'echo_ok',
    ...(text === undefined ? {} : { echo: text }),
  }));
}
