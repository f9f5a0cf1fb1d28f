/**
 * Stores the outcome of the `tell` method that `ask` runs on this member. The member reports its decision immediately
 * and the caller fetches this outcome later, so a slow or failing method doesn't delay the result.
 */
import { setBounded } from '../../core/maps.ts';
import type { Reply } from '../calls/method.ts';

/** Bounds memory use if callers never fetch their outcomes. */
const OUTCOMES_MAX = 16_384;

export class TellOutcomes {
  /** For each instance key, holds whichever arrived first: the method's outcome or the caller's request for it. */
  readonly #waiting = new Map<string, { readonly error: unknown } | { readonly asker: Reply }>();

  end(key: string, error: unknown): void {
    const other = this.#waiting.get(key);
    if (other === undefined || !('asker' in other))
      return setBounded(this.#waiting, key, { error }, OUTCOMES_MAX);
    this.#waiting.delete(key);
    other.asker(error, true);
  }

  fetch(key: string, asker: Reply): void {
    const other = this.#waiting.get(key);
    if (other === undefined || !('error' in other))
      return setBounded(this.#waiting, key, { asker }, OUTCOMES_MAX);
    this.#waiting.delete(key);
    asker(other.error, true);
  }
}
