/** Interns outlines. An outline is everything that one process has recorded along a path. */
import type { Fact } from '../../core/process.ts';
import type { StepOutcome } from './local-space.ts';
import { Interner } from './interner.ts';

/** A process's records, and its crash point if it crashed. */
export interface Outline {
  readonly facts: readonly Fact[];
  /** The number of messages that the process sent before it crashed. Absent if it didn't crash. */
  readonly afterSends?: number;
}

/** The outline of a process that hasn't recorded anything. */
export const EMPTY_OUTLINE = 0;

export class OutlineTable {
  readonly #known = new Interner<Outline>();
  /** Caches the results of `extend`. Each key combines an outline's ID and a step outcome's ID in one number. */
  readonly #extensions = new Map<number, number>();

  constructor() {
    this.#known.numberOf({ facts: [] });
  }

  get(number: number): Outline {
    return this.#known.get(number);
  }

  /** Returns the outline after a step. */
  extend(outline: number, { number, facts, afterSends }: StepOutcome): number {
    if (facts.length === 0 && afterSends === undefined) return outline;
    const key = outline * OUTCOMES_MAX + number;
    let extended = this.#extensions.get(key);
    if (extended === undefined) {
      extended = this.#known.numberOf({
        facts: [...this.get(outline).facts, ...facts],
        ...(afterSends === undefined ? {} : { afterSends }),
      });
      this.#extensions.set(key, extended);
    }
    return extended;
  }
}

/** An upper bound on the number of step outcomes for any process. */
const OUTCOMES_MAX = 2 ** 26;
