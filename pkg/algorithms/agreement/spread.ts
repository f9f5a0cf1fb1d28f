/** The exact distance between values, which approximate agreement reduces. */
import { withArithmetic, type ArithmeticName } from './arithmetic.ts';
import { ZERO, compare, sub, type Rational } from '../../core/rational.ts';

/** The largest minus the smallest value; 0 for an empty list. O(length). */
export function spread(values: readonly Rational[]): Rational {
  let [low] = values;
  let high = low;
  for (const value of values) {
    if (low !== undefined && compare(value, low) < 0) low = value;
    if (high !== undefined && compare(value, high) > 0) high = value;
  }
  return low === undefined || high === undefined ? ZERO : sub(high, low);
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
