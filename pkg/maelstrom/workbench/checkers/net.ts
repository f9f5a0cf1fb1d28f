/**
 * Network statistics: the messages of clients and of servers, in total and per operation. Source: Maelstrom,
 * `net/checker.clj`.
 */
import { involvesClient } from '../../message.ts';
import type { OperationHistory } from '../history.ts';
import type { JournalEvent } from '../journal.ts';
import { type CheckResult, float32 } from '../verdict.ts';

interface Traffic {
  sends: number;
  receives: number;
  messages: number;
}

/**
 * Counts the events of a journal one by one, so that a long run need not store its journal. Memory: one bit
 * per message number, counted from 0. An hour with 10,000 messages per second takes 5 MB.
 */
export class NetCounter {
  readonly #clients: Traffic = { sends: 0, receives: 0, messages: 0 };
  readonly #servers: Traffic = { sends: 0, receives: 0, messages: 0 };
  #seen = new Uint32Array(1024);

  /** Drops are not counted: a dropped message has a send event and no receive event. */
  observe({ kind, id, message }: JournalEvent): void {
    if (kind === 'drop') return;
    const traffic = involvesClient(message) ? this.#clients : this.#servers;
    if (kind === 'send') traffic.sends += 1;
    else traffic.receives += 1;
    if (this.#isNew(id)) traffic.messages += 1;
  }

  /**
   * @param operations The number of client invocations. If it is 0, the result has no messages per operation.
   */
  result(operations: number): CheckResult {
    const [clients, servers] = [this.#clients, this.#servers];
    const all = {
      sends: clients.sends + servers.sends,
      receives: clients.receives + servers.receives,
      messages: clients.messages + servers.messages,
    };
    return {
      all: { ...countFields(all), ...perOpField(all, operations) },
      clients: countFields(clients),
      servers: { ...countFields(servers), ...perOpField(servers, operations) },
      'valid?': true,
    };
  }

  #isNew(id: number): boolean {
    const word = id >>> 5;
    if (word >= this.#seen.length) {
      const larger = new Uint32Array(Math.max(word + 1, 2 * this.#seen.length));
      larger.set(this.#seen);
      this.#seen = larger;
    }
    const before = this.#seen[word] ?? 0;
    const after = before | (1 << (id & 31));
    this.#seen[word] = after;
    return (before ^ after) !== 0;
  }
}

/**
 * The number of client invocations, including reads and final reads. Messages per operation are relative to
 * it.
 */
export function countInvocations(history: OperationHistory): number {
  return history.filter(({ type, process }) => type === 'invoke' && process !== 'nemesis').length;
}

function countFields({ sends, receives, messages }: Traffic): Readonly<Record<string, number>> {
  return { 'send-count': sends, 'recv-count': receives, 'msg-count': messages };
}

function perOpField({ messages }: Traffic, operations: number): Readonly<Record<string, number>> {
  return operations === 0 ? {} : { 'msgs-per-op': float32(messages / operations) };
}
