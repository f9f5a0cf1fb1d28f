/**
 * Challenge 6, totally available transactions over registers. A node applies a transaction to its local copy in one
 * step, responds to the client, and sends the writes to the other nodes as a single rumor.
 *
 * - Read uncommitted (no dirty writes, G0): All writes in a transaction share one timestamp, made of a Lamport clock
 *   and the node ID, and the last writer wins. If two transactions write the same keys, the same transaction wins for
 *   every key on every node, regardless of the order in which the rumors arrive.
 * - Read committed (no G1): Nothing is ever rolled back, so there are no aborted reads (G1a). Only a transaction's last
 *   write to each key is stored and sent, and those writes are applied atomically, so there are no intermediate reads
 *   (G1b). A transaction's timestamp is higher than that of any value it read or overwrote, so dependencies follow
 *   timestamp order and can't form a cycle (G1c).
 * - Total availability: A transaction doesn't involve any other node, so it never blocks.
 *
 * This design doesn't prevent lost updates, where two nodes read the same value and then write different values.
 * Preventing lost updates requires consensus, and therefore a majority.
 */
import { asArray, asInteger, asOneOf, asRecord, asString } from '../../wire/schema.ts';
import { asJson, jsonText, type BigJson } from '../json.ts';
import type { Node } from '../node/node.ts';
import { Rumors } from './gossip/rumors.ts';
import { directStrategy } from './gossip/push-strategies.ts';

/** The timestamp of a write, ordered by clock and then by node. */
interface Timestamp {
  readonly clock: number;
  readonly node: string;
}

interface Register {
  readonly value: BigJson;
  readonly stamp: Timestamp;
}

type MicroOp = readonly [f: 'r' | 'w', key: BigJson, value: BigJson];

/** The batching window for replicating writes. */
const REPLICATE_MS = 20;
const OPS_MAX = 10_000;

export function txnNode(node: Node): void {
  const registers = new Map<string, Register>();
  let clock = 0;

  const put = (key: string, register: Register): void => {
    const known = registers.get(key);
    if (known === undefined || isBefore(known.stamp, register.stamp)) registers.set(key, register);
  };

  /** Applies the transactions that other nodes have committed. */
  const rumors = new Rumors(node, directStrategy(REPLICATE_MS), (committed) => {
    const fields = asRecord(committed, 'committed');
    const stamp = {
      clock: asInteger(fields['clock'], 'clock'),
      node: asString(fields['node'], 'node'),
    };
    clock = Math.max(clock, stamp.clock);
    for (const [key, value] of Object.entries(asRecord(fields['writes'], 'writes'))) {
      put(key, { value: asJson(value, 'writes'), stamp });
    }
  });

  node.on('txn', ({ txn: ops }) => {
    const writes = new Map<string, BigJson>();
    const completed = asArray(ops, 'txn', OPS_MAX).map((op): MicroOp => {
      const [f, key, value] = asMicroOp(op);
      const name = jsonText(key);
      if (f === 'w') writes.set(name, value);
      const read = writes.get(name) ?? registers.get(name)?.value ?? null;
      return f === 'w' ? [f, key, value] : [f, key, read];
    });
    if (writes.size > 0) {
      clock += 1;
      const stamp = { clock, node: node.id };
      for (const [key, value] of writes) put(key, { value, stamp });
      rumors.publish({ ...stamp, writes: Object.fromEntries(writes) });
    }
    return { type: 'txn_ok', txn: completed };
  });
}

function isBefore(a: Timestamp, b: Timestamp): boolean {
  return a.clock === b.clock ? a.node < b.node : a.clock < b.clock;
}

function asMicroOp(op: unknown): MicroOp {
  const [f, key, value] = asArray(op, 'txn', 3);
  return [asOneOf(f, 'txn', ['r', 'w']), asJson(key, 'txn'), asJson(value, 'txn')];
}
