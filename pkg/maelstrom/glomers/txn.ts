/**
 * Challenge 6, transactions over registers that are available whatever the network does. A node applies a transaction
 * to its own copy in one step, answers, and sends the writes to the others as one rumor.
 *
 * - Read uncommitted (no dirty write, G0). All writes of a transaction have the same timestamp: a Lamport clock, then
 *   the id of the node. The last writer wins. So if two transactions write the same keys, the same one wins for all of
 *   them, on every node, in whatever order the rumors arrive.
 * - Read committed (no G1). Nothing is ever rolled back, so no aborted value is read (G1a). Only the last write of a
 *   transaction to each key is stored and sent, and all of them at once, so no intermediate value is read (G1b). The
 *   timestamp of a transaction is above those of all that it has read or overwritten. So dependencies are ordered by
 *   timestamps, and there are no cycles (G1c).
 * - Total availability: a transaction needs no other node, so it never waits.
 *
 * It does not prevent lost updates: two nodes may read the same value and write different ones. Preventing that
 * requires agreement, and so a majority.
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

/** Writes within this many ms are sent together. */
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
