/**
 * The standard solution to challenge 4: a grow-only counter built on the `seq-kv` service.
 *
 * Each node stores the sum of its own additions under its own key. No other node writes that key, so there's no need
 * for compare-and-set. A node keeps only one write in flight because the network can reorder messages, and additions
 * that arrive in the meantime go into the next write. The counter's value is the sum over all keys.
 *
 * Reads are the hard part. The store is only sequentially consistent, so it can return any past state that's no older
 * than what the client has already seen. However, a write brings the client up to the latest state, and the client
 * never reads an older state after that. So a node writes its own key before it reads the other nodes' keys. Every
 * write includes a unique string so that it changes the value. Otherwise, the store could apply the write to a past
 * state, which wouldn't bring the node up to date.
 *
 * After a restart, the node's key may already hold a subtotal, so a process reads that key before first writing to it.
 * To make sure that this read is up to date, the process first writes a different key.
 *
 * Partitions don't cut nodes off from `seq-kv`. If the store doesn't respond in time, the client gets an error.
 */
import { asArray, asInteger } from '../../wire/schema.ts';
import { errorBody } from '../errors.ts';
import type { Answer, Node, Request } from '../node/node.ts';
import { KeyValue, isMissing } from '../node/services.ts';

/** A read makes two `seq-kv` calls in a row, and both must finish within the client's 5 s timeout. */
const LIMITS = { deadlineMs: 2000 };
const UNAVAILABLE = errorBody('temporarily-unavailable', "seq-kv isn't responding");

export function seqKvCounterNode(node: Node): void {
  const store = new KeyValue(node, 'seq-kv', LIMITS);
  let total = 0;
  let writes = 0;
  let writing = false;
  let restored = false;
  let waiting: ((answer: Answer) => void)[] = [];

  /** Writes this node's subtotal, which ensures that subsequent reads see the latest state. */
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
  /** Reads this node's stored subtotal from before the restart and adds it to `total`. */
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
      else node.reply(request, errorBody('crash', "seq-kv isn't responding"));
    });
  });

  node.on('read', (_, request) => {
    write((answer) => {
      if (answer.ok) replyWithSum(node, store, request, total);
      else node.reply(request, UNAVAILABLE);
    });
  });
}

/** Reads every other node's subtotal, adds this node's own, and responds with the sum. */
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
