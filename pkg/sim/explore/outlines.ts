/** Interns outlines. An outline is what one process has recorded on a path; equal ones get the same number. */
import type { Fact } from '../../core/process.ts';
import type { StepOutcome } from './local-space.ts';
import { Interner } from './interner.ts';

/** What a process has recorded, and how it ended if it has. */
export interface Outline {
  readonly facts: readonly Fact[];
  /** Set when it has crashed: the number of its sends. */
  readonly afterSends?: number;
}

/** The outline of a process that has not recorded anything. */
export const EMPTY_OUTLINE = 0;

export class OutlineTable {
  readonly #known = new Interner<Outline>();
  /** A cache of results, with outline and outcome combined into one number as the key. */
  readonly #extensions = new Map<number, number>();

  constructor() {
    this.#known.numberOf({ facts: [] });
  }

  get(number: number): Outline {
    return this.#known.get(number);
  }

  /** The outline after a step. */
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

/** Larger than the number of outcomes of any process. */
const OUTCOMES_MAX = 2 ** 26;
