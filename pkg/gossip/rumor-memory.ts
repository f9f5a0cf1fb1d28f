/**
 * What a node remembers of received rumors: their ids, so that no rumor is delivered twice, and the latest
 * payloads, for `payloadOf`.
 *
 * Bounded to 64 payloads and 10,000 origins, each with 1000 gaps in the received counters, none older than ten
 * minutes. `reliable/seen.ts` explains what is forgotten beyond that.
 */
import type { Millis } from '../core/ids.ts';
import type { Json } from '../core/json.ts';
import { SeenIds } from './reliable/seen.ts';
import { parseRumorId, type RumorId } from './rumor.ts';

const SEEN_LIMITS = { originsMax: 10_000, runsMax: 1000, horizonMs: 600_000 };

/** The facts of a step are read before the next step, and a step delivers few rumors. */
const PAYLOADS_MAX = 64;

export class RumorMemory {
  readonly #seen = new SeenIds(SEEN_LIMITS);
  readonly #payloads = new Map<RumorId, Json>();
  #heard = 0;

  /** @returns false when the rumor was received before, or has no valid id; then nothing changes. */
  add(id: RumorId, payload: Json, now: Millis): boolean {
    const name = parseRumorId(id);
    if (name === undefined || !this.#seen.add(name, now)) return false;
    this.#heard += 1;
    this.#payloads.set(id, payload);
    for (const oldest of this.#payloads.keys()) {
      if (this.#payloads.size <= PAYLOADS_MAX) break;
      this.#payloads.delete(oldest);
    }
    return true;
  }

  payloadOf(id: RumorId): Json | undefined {
    return this.#payloads.get(id);
  }

  /** The number of rumors received since the start, including the node's own. */
  get heard(): number {
    return this.#heard;
  }
}
