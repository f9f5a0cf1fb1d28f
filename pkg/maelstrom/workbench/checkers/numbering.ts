/** Assigns consecutive numbers to distinct values, so that a search only has to compare numbers. */
import type { Json } from '../../json.ts';
import { jsonKeyOf, type ValueKey } from './values.ts';

export class Numbering {
  readonly #numbers = new Map<ValueKey, number>();
  readonly #values: Json[] = [];

  numberOf(value: Json): number {
    const known = this.#numbers.get(jsonKeyOf(value));
    if (known !== undefined) return known;
    this.#numbers.set(jsonKeyOf(value), this.#values.length);
    return this.#values.push(value) - 1;
  }

  valueOf(number: number): Json {
    return this.#values[number] ?? null;
  }
}
