/** Challenge 5a, logs on a single node. An offset is just an index into an array. */
import type { Node } from '../../node/node.ts';
import { CommittedOffsets, KafkaLogs } from './log.ts';
import { asKeys, asOffsets, asSend } from './requests.ts';

export function singleKafkaNode(node: Node): void {
  const logs = new KafkaLogs();
  const commits = new CommittedOffsets();

  node.on('send', (body) => {
    const { key, message } = asSend(body);
    return { type: 'send_ok', offset: logs.of(key).append(message) };
  });
  node.on('poll', (body) => ({ type: 'poll_ok', msgs: logs.poll(asOffsets(body)) }));
  node.on('commit_offsets', (body) => {
    commits.commit(asOffsets(body));
    return { type: 'commit_offsets_ok' };
  });
  node.on('list_committed_offsets', (body) => ({
    type: 'list_committed_offsets_ok',
    offsets: commits.of(asKeys(body)),
  }));
}
