/** Supplies a node's random numbers during model checking. Each possible outcome becomes a separate step. */
import { Random } from '../../../core/random.ts';
import { itemAt } from '../../../core/item-at.ts';
import { currentCalls } from './random-flow.ts';

/** A random choice. `taken` is the index of the chosen option, and `of` is the number of options. */
export interface Choice {
  readonly taken: number;
  readonly of: number;
  /** The random float that was drawn, if this choice came from `node.random()` or `Math.random()`. */
  readonly float?: number;
  /** Where the float was drawn, if the step was traced. */
  readonly calls?: string;
}

/** We can't try every float, so we use these representative values. */
export const FLOATS = [0, 0.5, 0.999999];

/** `FLOATS` plus extra samples. We use them to confirm that a random number affects only timer jitter. */
export const SAMPLES = [...FLOATS, 0.13, 0.27, 0.38, 0.62, 0.76, 0.88];

/** The maximum number of branching choices in a step. Without a limit, a random retry loop would never end. */
const BRANCHING_MAX = 20;

export class Choices implements Pick<Random, 'float' | 'integer'> {
  /** Whether a random float has affected anything besides a timer's duration. */
  hasDrawnFloats = false;
  /** Whether some outcomes were skipped because a step had too many to try. */
  isPartial = false;
  #script: readonly number[] = [];
  #made: Choice[] = [];
  #fallback: Random | undefined;
  #isTraced = false;

  /** The branching choices made since the last call to `follow`. */
  get made(): readonly Choice[] {
    return this.#made;
  }

  /**
   * Starts a step whose choices follow `script`. After the script runs out, each choice takes its first option.
   * @param isTraced Whether to capture the stack for each float, which is slow.
   */
  follow(script: readonly number[], isTraced: boolean): void {
    this.#isTraced = isTraced;
    [this.#script, this.#made, this.#fallback] = [script, [], undefined];
  }

  /** The choice sequences to try next. Each one changes a single choice that the current sequence left open. */
  get alternatives(): readonly (readonly number[])[] {
    const taken = this.#made.map((choice) => choice.taken);
    return this.#made.flatMap(({ of }, place) =>
      place < this.#script.length
        ? []
        : Array.from({ length: of - 1 }, (_, other) => [...taken.slice(0, place), other + 1]),
    );
  }

  integer(below: number): number {
    if (below === 1) return 0;
    if (this.#made.length >= BRANCHING_MAX) return this.#unbranched.integer(below);
    const taken = this.#script[this.#made.length] ?? 0;
    this.#made.push({ taken, of: below });
    return taken;
  }

  float(): number {
    if (this.#made.length >= BRANCHING_MAX) return this.#unbranched.float();
    const taken = this.#script[this.#made.length] ?? 0;
    const float = itemAt(SAMPLES, taken);
    this.#made.push({
      taken,
      of: FLOATS.length,
      float,
      ...(this.#isTraced && { calls: currentCalls() }),
    });
    return float;
  }

  get #unbranched(): Random {
    this.isPartial = true;
    return (this.#fallback ??= Random.fromSeed(0));
  }
}
