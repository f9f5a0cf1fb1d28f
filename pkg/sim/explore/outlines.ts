/** Interns outlines. An outline is what one process has recorded on a path; equal ones get the same number. */
import { invariant } from '../../core/errors.ts';
import type { Fact } from '../../core/process.ts';
import type { StepOutcome } from './local-space.ts';

/** What a process has recorded, and how it ended if it has. */
export interface Outline {
  readonly facts: readonly Fact[];
  /** Set when it has crashed: the number of its sends. */
  readonly afterSends?: number;
}

/** The outline of a process that has not recorded anything. */
export const EMPTY_OUTLINE = 0;

export class OutlineTable {
  readonly #known: Outline[] = [{ facts: [] }];
  readonly #numbers = new Map<string, number>();
  /** A cache of results, with outline and outcome combined into one number as the key. */
  readonly #extensions = new Map<number, number>();

  get(number: number): Outline {
    const outline = this.#known[number];
    invariant(outline !== undefined, `there is no outline ${number}`);
    return outline;
  }

  /** The outline after a step. */
  extend(outline: number, { number, facts, afterSends }: StepOutcome): number {
    if (facts.length === 0 && afterSends === undefined) return outline;
    const key = outline * OUTCOMES_MAX + number;
    let extended = this.#extensions.get(key);
    if (extended === undefined) {
      extended = this.#intern({
        facts: [...this.get(outline).facts, ...facts],
        ...(afterSends === undefined ? {} : { afterSends }),
      });
      this.#extensions.set(key, extended);
    }
    return extended;
  }

  #intern(outline: Outline): number {
    const key = JSON.stringify(outline);
    let number = this.#numbers.get(key);
    if (number === undefined) {
      number = this.#known.length;
      this.#known.push(outline);
      this.#numbers.set(key, number);
    }
    return number;
  }
}

/** Larger than the number of outcomes of any process. */
const OUTCOMES_MAX = 2 ** 26;
