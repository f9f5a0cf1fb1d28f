/**
 * User-defined averaging rules (`rule: own`). The function is passed alongside the plan, because a plan is plain
 * data and holds only the rule's source code.
 */
import { invariant } from '../../core/errors.ts';
import type { Arithmetic } from './arithmetic.ts';

/** What a rule knows besides the values that it averages. */
export interface RuleContext {
  /** The number of nodes. */
  readonly n: number;
  /** At most this many of them are faulty. */
  readonly f: number;
  /** The value that the node holds. */
  readonly own: number;
  /** All values that the node received, its own included, ascending, before the model drops any. */
  readonly heard: readonly number[];
  /** On a graph (`sync-graph`): the name of the node. Otherwise empty. */
  readonly self: string;
  /** On a graph: the value of each node that it hears, by name. One that is silent counts with `own`. Otherwise empty. */
  readonly neighbours: Readonly<Record<string, number>>;
}

/**
 * Computes the next value of a node.
 * @param values What is left after the model has dropped the extreme values, ascending; at least one.
 * @returns a number within the range of the honest values. Any from the lowest to the highest of `values` and `own` is.
 *   Each node has its own copy of the module, so top-level variables can remember earlier rounds. A restart resets them.
 */
export type OwnRule = (values: readonly number[], context: RuleContext) => number;

/**
 * The next value by a user-defined rule. A result that leaves the range of what the rule has averaged only through
 * rounding is clamped to that range: in doubles, the mean of three times 0.1 is above 0.1. Neither the rule's arguments nor
 * the result are ever -0, as the sign would depend on the order of 0 and -0, which compare as equal.
 *
 * @param arithmetic `float`, whose values are numbers in JSON as well.
 */
export function applyOwnRule<V>(
  { toJson, parse }: Arithmetic<V>,
  rule: OwnRule,
  trimmed: readonly V[],
  context: Pick<RuleContext, 'n' | 'f'> & { readonly own: V; readonly heard: readonly V[] },
): V {
  const numberOf = (value: V): number => Number(toJson(value)) + 0;
  const values = trimmed.map(numberOf);
  const { own, heard, ...sizes } = context;
  const known = { own: numberOf(own), heard: heard.map(numberOf) };
  const result = rule(values, { ...sizes, ...known, self: '', neighbours: {} });
  // The rule may have used `values` alone, its own value too, or all that it heard.
  const [clamped = result] = [values, [...values, known.own], known.heard].flatMap((used) => {
    const [low, high] = [Math.min(...used), Math.max(...used)];
    const isNear = distanceOutside(result, low, high) <= roundingError(used.length, low, high);
    return isNear ? [Math.min(high, Math.max(low, result))] : [];
  });
  const next = parse(clamped + 0);
  invariant(next !== undefined, 'a rule returns a finite number');
  return next;
}

function distanceOutside(result: number, low: number, high: number): number {
  return Math.max(low - result, result - high, 0);
}

/** The largest rounding error of a mean of `count` doubles, as in `kinds/agreement/checks/contraction.ts`. */
function roundingError(count: number, low: number, high: number): number {
  return count * (Math.max(Math.abs(low), Math.abs(high)) * 2 ** -51 + Number.MIN_VALUE);
}
