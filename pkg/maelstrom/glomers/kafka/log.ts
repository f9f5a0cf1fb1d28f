/** A log of messages by offset, and the committed offsets. Entries never change. */
import { getOrInsert } from '../../../core/maps.ts';
import type { BigJson } from '../../json.ts';

/** An entry in the form in which it is polled. */
export type KafkaEntry = readonly [offset: number, message: BigJson];

/** The most entries of one log in a reply. The next poll continues after them. */
const POLL_ENTRIES_MAX = 500;

/** The messages of a log from an offset on, with their offsets. */
export function kafkaEntriesFrom(messages: readonly BigJson[], offset = 0): KafkaEntry[] {
  const first = Math.max(0, offset);
  return messages.slice(first, first + POLL_ENTRIES_MAX).map((message, i) => [first + i, message]);
}

export class KafkaLog {
  readonly #messages: BigJson[] = [];
  /** Messages that arrived before an earlier one. */
  readonly #outOfOrder = new Map<number, BigJson>();

  /** @returns the offset of the new message. */
  append(message: BigJson): number {
    return this.#messages.push(message) - 1;
  }

  /** Stores a message whose offset another node has assigned. It can be read once all earlier messages have arrived. */
  put(offset: number, message: BigJson): void {
    if (offset < this.#messages.length) return;
    this.#outOfOrder.set(offset, message);
    for (;;) {
      const next = this.#messages.length;
      const ready = this.#outOfOrder.get(next);
      if (ready === undefined) return;
      this.#outOfOrder.delete(next);
      this.#messages.push(ready);
    }
  }

  /** The entries from an offset on, up to the first gap. */
  readFrom(offset: number): KafkaEntry[] {
    return kafkaEntriesFrom(this.#messages, offset);
  }
}

/** Logs by key, created when needed. */
export class KafkaLogs {
  readonly #logs = new Map<string, KafkaLog>();

  of(key: string): KafkaLog {
    return getOrInsert(this.#logs, key, () => new KafkaLog());
  }

  poll(offsets: ReadonlyMap<string, number>): Record<string, KafkaEntry[]> {
    return Object.fromEntries(
      [...offsets].map(([key, offset]) => [key, this.of(key).readFrom(offset)]),
    );
  }
}

/** Committed offsets. They only increase, so the order and number of updates do not matter. */
export class CommittedOffsets {
  readonly #offsets = new Map<string, number>();

  /** @returns whether any offset has increased. */
  commit(offsets: ReadonlyMap<string, number>): boolean {
    let increased = false;
    for (const [key, offset] of offsets) {
      if ((this.#offsets.get(key) ?? -1) >= offset) continue;
      this.#offsets.set(key, offset);
      increased = true;
    }
    return increased;
  }

  of(keys: readonly string[]): Record<string, number> {
    return Object.fromEntries(
      keys.flatMap((key) => {
        const offset = this.#offsets.get(key);
        return offset === undefined ? [] : [[key, offset] as const];
      }),
    );
  }
}
