/** How a node computes its clock correction from its estimates of the others. */
import { invariant } from '../../core/errors.ts';
import { reduce } from '../multiset.ts';

/**
 * The fault-tolerant midpoint: drops the f lowest and the f highest estimates, and returns the midpoint of the
 * rest.
 *
 * Let all but f of n > 3f estimates have an error of at most x. Then the result lies within x of the range of
 * the true values. The results of two nodes differ by at most half of that range plus 2x: at least one true
 * value is neither below the remaining range of one node nor above that of the other.
 *
 * Source: Welch and Lynch, "A new fault-tolerant algorithm for clock synchronization" (Information and
 * Computation 77, 1988), mid(reduce(ARR)).
 *
 * @param estimates In any order, more than 2f of them.
 */
export function faultTolerantMidpoint(estimates: readonly number[], f: number): number {
  const kept = reduce(
    estimates.toSorted((a, b) => a - b),
    f,
  );
  const [lowest, highest] = [kept[0], kept.at(-1)];
  invariant(
    lowest !== undefined && highest !== undefined,
    'the midpoint needs more than 2f estimates',
  );
  return (lowest + highest) / 2;
}
