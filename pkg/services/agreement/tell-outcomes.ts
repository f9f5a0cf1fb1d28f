/**
 * How the method `tell` of an `ask` has ended on this member. The member reports its decision at once, and the asker
 * fetches this afterwards, so that a slow or failing method delays nobody.
 */
import { setBounded } from '../../core/maps.ts';
import type { Reply } from '../method.ts';

/** For askers that never come back. */
const OUTCOMES_MAX = 16_384;

export class TellOutcomes {
  /** By the key of the instance: whichever came first, the end of the method or the asker. */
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
