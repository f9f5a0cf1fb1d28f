/** Counts client and server messages, in total and per operation. Source: Maelstrom, `net/checker.clj`. */
import { involvesClient } from '../../message.ts';
import type { OperationHistory } from '../history.ts';
import type { JournalEvent } from '../journal.ts';
import { type CheckResult, float32 } from '../verdict.ts';

interface Traffic {
  sends: number;
  receives: number;
}

/** Counts journal events incrementally, so a long run doesn't have to keep its whole journal. */
export class NetCounter {
  readonly #clients: Traffic = { sends: 0, receives: 0 };
  readonly #servers: Traffic = { sends: 0, receives: 0 };

  /** Counts an event. Every message has exactly one send event, even if it's dropped or duplicated. */
  observe({ kind, message }: JournalEvent): void {
    const traffic = involvesClient(message) ? this.#clients : this.#servers;
    if (kind === 'send') traffic.sends += 1;
    if (kind === 'recv') traffic.receives += 1;
  }

  /** @param operations The number of client invocations. If it's 0, the result omits `msgs-per-op`. */
  result(operations: number): CheckResult {
    const [clients, servers] = [this.#clients, this.#servers];
    const all = {
      sends: clients.sends + servers.sends,
      receives: clients.receives + servers.receives,
    };
    return {
      all: { ...countFields(all), ...perOpField(all, operations) },
      clients: countFields(clients),
      servers: { ...countFields(servers), ...perOpField(servers, operations) },
      'valid?': true,
    };
  }
}

/** Counts client invocations, including reads and final reads. This is the denominator of `msgs-per-op`. */
export function countInvocations(history: OperationHistory): number {
  return history.filter(({ type, process }) => type === 'invoke' && process !== 'nemesis').length;
}

function countFields({ sends, receives }: Traffic): Readonly<Record<string, number>> {
  return { 'send-count': sends, 'recv-count': receives, 'msg-count': sends };
}

function perOpField({ sends }: Traffic, operations: number): Readonly<Record<string, number>> {
  return operations === 0 ? {} : { 'msgs-per-op': float32(sends / operations) };
}
