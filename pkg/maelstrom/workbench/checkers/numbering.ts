/** Assigns consecutive numbers to distinct values, so that a search only has to compare numbers. */
import type { BigJson } from '../../json.ts';
import { jsonKeyOf, type ValueKey } from './values.ts';

export class Numbering {
  readonly #numbers = new Map<ValueKey, number>();
  readonly #values: BigJson[] = [];

  numberOf(value: BigJson): number {
    const known = this.#numbers.get(jsonKeyOf(value));
    if (known !== undefined) return known;
    this.#numbers.set(jsonKeyOf(value), this.#values.length);
    return this.#values.push(value) - 1;
  }

  /** The values, indexed by their assigned numbers. */
  get values(): readonly BigJson[] {
    return this.#values;
  }

  valueOf(number: number): BigJson {
    return this.#values[number] ?? null;
  }
}
