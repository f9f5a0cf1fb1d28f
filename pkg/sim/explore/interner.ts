/** Assigns the same number to equal values, so that a state can be a list of small integers. */
import { invariant } from '../../core/errors.ts';

export class Interner<T> {
  readonly #values: T[] = [];
  readonly #numbers = new Map<string, number>();

  get size(): number {
    return this.#values.length;
  }

  get(number: number): T {
    const value = this.#values[number];
    invariant(value !== undefined, 'Every interned number must have a value');
    return value;
  }

  /** Interns plain data, using its JSON as the key. */
  numberOf(value: T): number {
    return this.numberFor(JSON.stringify(value), () => value);
  }

  /** @param create Creates the value if the key is new. */
  numberFor(key: string, create: (number: number) => T): number {
    let number = this.#numbers.get(key);
    if (number === undefined) {
      number = this.size;
      this.#values.push(create(number));
      this.#numbers.set(key, number);
    }
    return number;
  }
}
