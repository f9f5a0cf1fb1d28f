/** Message logs indexed by offset, and their committed offsets. Log entries are immutable. */
import { getOrInsert } from '../../../core/maps.ts';
import type { BigJson } from '../../json.ts';

/** An entry in the format that `poll` returns. */
export type KafkaEntry = readonly [offset: number, message: BigJson];

/** The maximum number of entries per log in a poll response. The next poll picks up the rest. */
const POLL_ENTRIES_MAX = 500;

/** Returns a log's entries, starting at `offset`. */
export function kafkaEntriesFrom(messages: readonly BigJson[], offset = 0): KafkaEntry[] {
  const first = Math.max(0, offset);
  return messages.slice(first, first + POLL_ENTRIES_MAX).map((message, i) => [first + i, message]);
}

export class KafkaLog {
  readonly #messages: BigJson[] = [];
  /** Messages that arrived out of order and are waiting for earlier messages. */
  readonly #outOfOrder = new Map<number, BigJson>();

  /** @returns the offset of the new message. */
  append(message: BigJson): number {
    return this.#messages.push(message) - 1;
  }

  /** Stores a message at an offset assigned by another node. It can't be read until all earlier messages arrive. */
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

  /** Returns the entries from `offset` up to the first gap. */
  readFrom(offset: number): KafkaEntry[] {
    return kafkaEntriesFrom(this.#messages, offset);
  }
}

/** Logs by key, created on demand. */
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

/** Tracks each log's committed offset. Offsets only increase, so reordered or duplicated updates are harmless. */
export class CommittedOffsets {
  readonly #offsets = new Map<string, number>();

  /** @returns whether any offset increased. */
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
