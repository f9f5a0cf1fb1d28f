/**
 * Challenge 5c, logs without a storage service. Each log is owned by one node, chosen by hashing its key. The owner
 * assigns offsets in memory, so there are no conflicts.
 *
 * - Other nodes forward messages to the owner, batching any that arrive close together.
 * - The owner replicates its appends using the gossip layer from challenge 3, which batches messages and recovers from
 *   loss. Every node therefore has every log and can respond to polls immediately, up to the first gap.
 * - Committed offsets are replicated the same way. They only increase, so they don't require consensus.
 */
import { murmur3 } from '../../../core/random.ts';
import type { NodeId } from '../../../core/ids.ts';
import { type BigJson, asJson } from '../../json.ts';
import { asArray, asInteger, asRecord, asString } from '../../../wire/schema.ts';
import type { Answer, Node, Request } from '../../node/node.ts';
import { RpcError } from '../../node/rpc-error.ts';
import { Rumors } from '../gossip/rumors.ts';
import { directStrategy } from '../gossip/push-strategies.ts';
import { CommittedOffsets, KafkaLogs } from './log.ts';
import { asKeys, asOffsets, asSend, asOffsetMap } from './requests.ts';

/** The batching windows for forwarding to the owner, and for replicating appends and commits. */
const FORWARD_MS = 10;
const REPLICATE_MS = 50;
const APPENDS_MAX = 100_000;

/** A message forwarded to the log's owner. The client's request stays open until the message has an offset. */
interface ForwardedSend {
  readonly key: string;
  readonly message: BigJson;
  readonly request: Request;
}

export function efficientKafkaNode(node: Node): void {
  const logs = new KafkaLogs();
  const commits = new CommittedOffsets();
  const forwarded = new Map<NodeId, ForwardedSend[]>();
  const rumors = new Rumors(node, directStrategy(REPLICATE_MS), (update) => {
    const { key, offset, message, committed } = asRecord(update, 'update');
    if (committed !== undefined) commits.commit(asOffsetMap(committed));
    else logs.of(asString(key, 'key')).put(asInteger(offset, 'offset'), asJson(message, 'message'));
  });

  const append = (key: string, message: BigJson): number => {
    const offset = logs.of(key).append(message);
    rumors.publish({ key, offset, message });
    return offset;
  };

  const forward = (owner: NodeId): void => {
    const sends = forwarded.get(owner) ?? [];
    forwarded.delete(owner);
    const appends = sends.map(({ key, message }) => [key, message] as const);
    node.call(owner, { type: 'append', appends }, (answer) => {
      const offsets = offsetsOf(answer);
      for (const [index, { key, message, request }] of sends.entries()) {
        const offset = offsets[index];
        if (offset === undefined) {
          node.refuse(request, new RpcError('crash', `${owner} didn't confirm the append`));
        } else {
          logs.of(key).put(offset, message);
          node.reply(request, { type: 'send_ok', offset });
        }
      }
    });
  };

  node.on('send', (body, request) => {
    const { key, message } = asSend(body);
    const owner = ownerOf(key, node.ids);
    if (owner === node.id) return { type: 'send_ok', offset: append(key, message) };
    const waiting = forwarded.get(owner);
    if (waiting === undefined) {
      forwarded.set(owner, [{ key, message, request }]);
      node.after(FORWARD_MS, () => forward(owner));
    } else {
      waiting.push({ key, message, request });
    }
    return undefined;
  });

  node.on('append', ({ appends }) => ({
    type: 'append_ok',
    offsets: asArray(appends, 'appends', APPENDS_MAX).map((entry) => {
      const [key, message] = asArray(entry, 'appends', 2);
      return append(asString(key, 'appends'), asJson(message, 'message'));
    }),
  }));

  node.on('poll', (body) => ({ type: 'poll_ok', msgs: logs.poll(asOffsets(body)) }));
  node.on('commit_offsets', (body) => {
    const offsets = asOffsets(body);
    if (commits.commit(offsets)) rumors.publish({ committed: Object.fromEntries(offsets) });
    return { type: 'commit_offsets_ok' };
  });
  node.on('list_committed_offsets', (body) => ({
    type: 'list_committed_offsets_ok',
    offsets: commits.of(asKeys(body)),
  }));
}

/** Returns the owner of a log. It depends only on the key and the node IDs, so every node picks the same one. */
export function ownerOf(key: string, ids: readonly NodeId[]): NodeId {
  const codes = Array.from(key, (character) => (character.codePointAt(0) ?? 0) & 0xff);
  const owner = ids[murmur3(codes, 0) % ids.length];
  if (owner === undefined) throw new RpcError('abort', 'The cluster has no nodes');
  return owner;
}

/** Returns the offsets of the forwarded messages, in order. Returns none if the call failed (outcome unknown). */
function offsetsOf(answer: Answer): readonly number[] {
  if (!answer.ok) return [];
  return asArray(answer.body['offsets'], 'offsets', APPENDS_MAX).map((offset) =>
    asInteger(offset, 'offsets'),
  );
}
