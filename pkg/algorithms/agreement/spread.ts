/** The exact distance between values, which approximate agreement reduces. */
import { withArithmetic, type ArithmeticName } from './arithmetic.ts';
import { ZERO, compare, sub, type Rational } from '../../core/rational.ts';

/** The lowest and the highest item, or undefined for an empty list. The first of equal items wins. O(length). */
export function lowestAndHighest<T>(
  items: readonly T[],
  order: (a: T, b: T) => number,
): { readonly low: T; readonly high: T } | undefined {
  const [first] = items;
  if (first === undefined) return undefined;
  let [low, high]: [T, T] = [first, first];
  for (const item of items) {
    if (order(item, low) < 0) low = item;
    if (order(item, high) > 0) high = item;
  }
  return { low, high };
}

/** The largest minus the smallest value; 0 for an empty list. O(length). */
export function spread(values: readonly Rational[]): Rational {
  const range = lowestAndHighest(values, compare);
  return range === undefined ? ZERO : sub(range.high, range.low);
}

/**
 * Parses the values of a run as exact fractions. A double is converted without loss, so comparisons are
 * exact.
 * @returns a parser that gives undefined for anything that is not a value of this arithmetic.
 */
export function exactReader(name: ArithmeticName): (json: unknown) => Rational | undefined {
  return withArithmetic(name, ({ parse, toExact }) => (json: unknown) => {
    const value = parse(json);
    return value === undefined ? undefined : toExact(value);
  });
}

/**
 * A value of a valid experiment or plan, as the fraction with which its nodes compute. Experiments and plans keep
 * values as the file has them, because traces and results store them.
 */
export function exactValue(arithmetic: ArithmeticName, json: unknown, name = 'a value'): Rational {
  const exact = exactReader(arithmetic)(json);
  if (exact === undefined) throw new RangeError(`${name} is not a number of this arithmetic`);
  return exact;
}

/** The spread of such values. */
export function spreadOf(arithmetic: ArithmeticName, values: readonly unknown[]): Rational {
  return spread(values.map((json) => exactValue(arithmetic, json)));
}

/** The epsilon of a valid experiment or plan. */
export function epsilonOf(problem: {
  readonly arithmetic: ArithmeticName;
  readonly epsilon: unknown;
}): Rational {
  return exactValue(problem.arithmetic, problem.epsilon, 'epsilon');
}
