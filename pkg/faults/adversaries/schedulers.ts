/** Adversaries that choose which messages are slow. */
import type { NodeId } from '../../core/ids.ts';
import type { Scheduler, SchedulerContext } from './adversary.ts';

/**
 * Decides by sides which messages are in time: a node gets its own value and those nearest to its side, while
 * the f farthest are always late. It only delays messages, and no node is faulty. Still it attains the proven
 * factor of the asynchronous crash model in every round, when m of n inputs are 0 and the others 1, with m =
 * 1 for `select` and `midpoint` and m = f for `mean`.
 */
export const slowSide: Scheduler = {
  kind: 'scheduler',
  doc: 'each group receives the values of the f correct nodes farthest in the other group too late',
  isSlow: isFarthest,
};

/**
 * Like `slowSide`, for runs with liars: their messages are in time, and they receive those of all nodes. Scheduler and
 * liars together attain the factor of async-byzantine.
 */
export const withhold: Scheduler = {
  kind: 'scheduler',
  doc: 'like slow-side, and liars hear everybody before they send',
  favoursLiars: true,
  isSlow: isFarthest,
};

function isFarthest({ sides, f }: SchedulerContext, from: NodeId, to: NodeId): boolean {
  const isHigh = sides.high.includes(to);
  if (!isHigh && !sides.low.includes(to)) return false;
  const others = [...sides.low, ...sides.high].filter((id) => id !== to);
  const farthest = isHigh ? others.slice(0, f) : others.slice(Math.max(0, others.length - f));
  return farthest.includes(from);
}

/** Delays all messages from and to one node for the whole run. */
export const slowNode: Scheduler = {
  kind: 'scheduler',
  doc: 'all messages from and to one node are slow',
  isSlow: ({ node }, from, to) => from === node || to === node,
};

/**
 * In the witness algorithm any two correct nodes share at least n - f values, and perhaps no more. This
 * scheduler makes the low side end each round with only those, and the high side with f more. It only delays
 * messages, and no node is faulty. Still it attains the proven factor in every round, when n - 2f inputs are
 * 0 and the others 1.
 *
 * It delays READY for the broadcasts of the f highest nodes everywhere, so that all nodes first deliver and
 * report the n - f other values. With these reports the low side ends its round: it drops the f values of 1
 * and f of the n - 2f zeros, and stays at 0. Reports to the high side are delayed even longer. By then it has
 * delivered all values, n - 2f zeros and 2f ones, and moves to 1/2. The next round repeats this at half the
 * spread.
 */
export const coreSplit: Scheduler = {
  kind: 'scheduler',
  doc:
    'the lower group uses only the n - f values that all nodes share, the upper group f high ' +
    'values more',
  needs: 'report',
  isSlow: ({ sides }, _from, to) => sides.low.includes(to) || sides.high.includes(to),
  holdFactor({ sides, f }, lens, to, body) {
    if (lens.reported?.(body) !== undefined) return sides.high.includes(to) ? 2 : 0;
    const origin = lens.readyOriginOf?.(body);
    return origin !== undefined && sides.high.slice(sides.high.length - f).includes(origin) ? 1 : 0;
  },
};
