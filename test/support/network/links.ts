/** Checks that the send and receive records in a trace are consistent with each other. */
import { expect } from 'chai';
import type { TraceRecord } from '../../../pkg/trace/record.ts';

const keyOf = (...parts: unknown[]): string => JSON.stringify(parts);

/**
 * Asserts that each receive record matches exactly one copy that was sent to that node, with the same body.
 * @returns The number of copies sent and received.
 */
export function expectReceivesMatchSends(records: readonly TraceRecord[]): {
  sent: number;
  received: number;
} {
  const bodies = new Map<string, unknown>();
  for (const { kind, node, to, id, copies = 1, body } of records) {
    if (kind !== 'send') continue;
    for (let copy = 0; copy < Number(copies); copy++) {
      const key = keyOf(node, to, Number(id) + copy);
      expect(bodies.has(key), `${key} is sent once`).to.equal(false);
      bodies.set(key, body);
    }
  }
  const sent = bodies.size;
  for (const { kind, node, from, id, body } of records) {
    if (kind !== 'receive') continue;
    const key = keyOf(from, node, id);
    expect(bodies.get(key), key).to.deep.equal(body);
    bodies.delete(key);
  }
  return { sent, received: sent - bodies.size };
}
