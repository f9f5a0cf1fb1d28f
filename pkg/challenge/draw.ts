/** Generates a challenge's random values from the seed, so that a solution can't hard-code the answers. */
import { Random } from '../core/random.ts';

export interface Draw {
  /** Returns a number from `min` to `max`, in steps of `step`. */
  readonly number: (min: number, max: number, step?: number) => number;
  readonly pick: <T>(items: readonly T[]) => T | undefined;
  readonly shuffle: <T>(items: readonly T[]) => readonly T[];
  /** Returns a string of random letters and digits. */
  readonly text: (length: number) => string;
}

const ALPHANUMERIC = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';

/** @param label Selects an independent random stream for the same seed. */
export function drawOf(seed: number, label: string): Draw {
  const random = Random.fromSeed(seed).fork(`challenge:${label}`);
  return {
    number: (min, max, step = 1) => {
      const steps = Math.floor(random.float() * (Math.floor((max - min) / step + 1e-9) + 1));
      return Number((min + steps * step).toFixed(9));
    },
    pick: (items) => items[random.integer(Math.max(1, items.length))],
    shuffle: (items) => random.shuffle(items),
    text: (length) =>
      Array.from({ length }, () => ALPHANUMERIC[random.integer(ALPHANUMERIC.length)]).join(''),
  };
}
