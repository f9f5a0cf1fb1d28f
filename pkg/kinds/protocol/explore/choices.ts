/** The random numbers of a node under the model checker: each way in which they can fall is a step of its own. */
import { Random } from '../../../core/random.ts';
import { itemAt } from '../../../core/item-at.ts';

/** One draw: which of how many possibilities was taken. */
export interface Choice {
  readonly taken: number;
  readonly of: number;
  /** The number, if it was `node.random()` or `Math.random()` that drew it. */
  readonly float?: number;
}

/** There are too many numbers to try them all. These stand for the rest. */
export const FLOATS = [0, 0.5, 0.999999];

/** `FLOATS`, followed by the further numbers that are tried to confirm that a draw is only jitter. */
export const SAMPLES = [...FLOATS, 0.13, 0.27, 0.38, 0.62, 0.76, 0.88];

/** Further draws of one step do not branch, so that a loop which waits for a lucky draw ends. */
const BRANCHING_MAX = 20;

export class Choices implements Pick<Random, 'float' | 'integer'> {
  /** A random number has affected more than the length of a timer. */
  hasDrawnFloats = false;
  /** Some ways were not tried, as a step had too many. */
  isPartial = false;
  #script: readonly number[] = [];
  #made: Choice[] = [];
  #fallback: Random | undefined;

  /** The draws since `follow`, as far as they branch. */
  get made(): readonly Choice[] {
    return this.#made;
  }

  /** Begins a step that takes these possibilities, and after them always the first. */
  follow(script: readonly number[]): void {
    [this.#script, this.#made, this.#fallback] = [script, [], undefined];
  }

  /** The scripts that differ from this step's only in one of the draws that its own script left open. */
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
    this.#made.push({ taken, of: FLOATS.length, float });
    return float;
  }

  get #unbranched(): Random {
    this.isPartial = true;
    return (this.#fallback ??= Random.fromSeed(0));
  }
}
