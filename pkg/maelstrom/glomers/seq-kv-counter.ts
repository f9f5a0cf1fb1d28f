/**
 * The usual solution of challenge 4: a grow-only counter with the service `seq-kv`.
 *
 * Each node writes its own key, which contains the sum of the additions at this node. No other node writes it, so no
 * compare-and-set is needed. A node sends one write at a time, as the network may reorder messages. Additions in the
 * meantime are included in the next write. The value of the counter is the sum of all keys.
 *
 * Reading is the difficult part. The store is sequentially consistent: it may always answer from a past state, as long
 * as that is not older than what the client has already seen. But a client that writes has seen the newest state, and
 * never reads an older one afterwards. So a node writes its own key before it reads the others. Every write includes a
 * unique string, as the store may apply a write that changes nothing to a past state.
 *
 * A process may be the successor of one that was killed, so it reads the node's key before it first writes it. To see
 * the newest value, it writes another key before that.
 *
 * Partitions do not affect services. If the store does not reply in time, the client gets an error.
 */
import { asArray, asInteger } from '../../wire/schema.ts';
import { errorBody } from '../errors.ts';
import type { Answer, Node, Request } from '../node/node.ts';
import { KeyValue, isMissing } from '../node/services.ts';

/** Two calls in a row must end within the 5 s for which clients wait. */
const LIMITS = { deadlineMs: 2000 };
const UNAVAILABLE = errorBody('temporarily-unavailable', 'seq-kv does not answer');

export function seqKvCounterNode(node: Node): void {
  const store = new KeyValue(node, 'seq-kv', LIMITS);
  let total = 0;
  let writes = 0;
  let writing = false;
  let restored = false;
  let waiting: ((answer: Answer) => void)[] = [];

  /** Writes this node's subtotal, after which its reads see the newest state. */
  const write = (done: (answer: Answer) => void): void => {
    waiting.push(done);
    if (!writing) writeNext();
  };
  const writeNext = (): void => {
    const served = waiting;
    waiting = [];
    writing = true;
    const end = (answer: Answer): void => {
      writing = false;
      if (waiting.length > 0) writeNext();
      for (const done of served) done(answer);
    };
    const save = (): void => store.write(`added:${node.id}`, [total, uniqueText()], end);
    if (restored) save();
    else restore(save, end);
  };
  /** Adds the subtotal that earlier processes of this node have stored. */
  const restore = (then: () => void, fail: (answer: Answer) => void): void => {
    store.write(`started:${node.id}`, uniqueText(), (written) => {
      if (!written.ok) return fail(written);
      store.read(`added:${node.id}`, (answer) => {
        if (answer.ok) total += parseSubtotal(answer.body['value']);
        else if (!isMissing(answer)) return fail(answer);
        restored = true;
        then();
      });
    });
  };
  const uniqueText = (): string => `${node.incarnation}:${++writes}`;

  node.on('add', ({ delta }, request) => {
    total += asInteger(delta, 'delta');
    write((answer) => {
      if (answer.ok) node.reply(request, { type: 'add_ok' });
      else node.reply(request, errorBody('crash', 'seq-kv does not answer'));
    });
  });

  node.on('read', (_, request) => {
    write((answer) => {
      if (answer.ok) replyWithSum(node, store, request, total);
      else node.reply(request, UNAVAILABLE);
    });
  });
}

/** Reads the subtotals of all other nodes, adds the node's own, and replies. */
function replyWithSum(node: Node, store: KeyValue, request: Request, own: number): void {
  let value = own;
  let pending = node.others.length;
  let failed = false;
  const end = (): void => node.reply(request, failed ? UNAVAILABLE : { type: 'read_ok', value });
  if (pending === 0) end();
  for (const other of node.others) {
    store.read(`added:${other}`, (answer) => {
      if (answer.ok) value += parseSubtotal(answer.body['value']);
      else failed ||= !isMissing(answer);
      pending -= 1;
      if (pending === 0) end();
    });
  }
}

function parseSubtotal(value: unknown): number {
  const [added] = asArray(value, 'seq-kv', 2);
  return asInteger(added, 'seq-kv');
}
