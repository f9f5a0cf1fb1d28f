/** Why a node is not ready: it did not answer a request that the run depends on. */
import { jsonText } from '../../json.ts';
import { quoteUnfinished } from '../node-line.ts';
import type { RpcAnswer } from './rpc-client.ts';
import { validateReply, type RpcDefinition } from './rpc.ts';

/**
 * Why an answer is not the expected one; undefined when it is.
 * @param unfinished The output of the node after its last complete line.
 */
export function initFailure(
  rpc: RpcDefinition,
  answer: RpcAnswer,
  { timeoutMs, unfinished }: { readonly timeoutMs: number; readonly unfinished: string },
): string | undefined {
  if ('failure' in answer) {
    const timeout = `did not answer ${rpc.type} within ${timeoutMs} ms`;
    return unfinished === ''
      ? `${timeout}; does it read stdin line by line, and flush stdout?`
      : `${timeout}: it wrote ${quoteUnfinished(unfinished)}; print a newline after each message`;
  }
  const { body } = answer.reply.message;
  if (body.type === 'error') return `answered ${rpc.type} with ${jsonText(body)}`;
  const problem = validateReply(rpc, body);
  return problem === undefined ? undefined : `answered wrongly: ${problem}`;
}
