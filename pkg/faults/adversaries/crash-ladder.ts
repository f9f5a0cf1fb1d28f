/**
 * The crashes that do most harm. In each round some of the nodes with the lowest values crash after sending
 * to hardly any nodes except those that crash in the next round. So a single deviation is handed on from
 * round to round, and each round contracts only as much as it must: by c of n live nodes for `mean`, and by
 * half for `midpoint`. For `select` it works because the lowest value of a list is always selected and the
 * highest is not.
 *
 * With (c, 0, 0, ...) or (1, 1, ..., 1) crashes it attains the factor of every round, and for `mean` and
 * `midpoint` with any numbers. The nodes that crash first must have input 0 and all others 1. Sending to half
 * of the nodes would attain only the factor of the first round: in the next one, the receivers already differ
 * from the rest.
 */
import type { CrashPoint } from '../../core/crash-point.ts';
import { placesOf, type NodeId } from '../../core/ids.ts';
import type { CrashLadder } from './adversary.ts';

export const crashLadderEntry: CrashLadder = {
  kind: 'crashes',
  doc: 'in each round the lowest nodes crash after sending only to those that crash in the next round',
};

/**
 * The crashes of a ladder in a protocol in which every node sends to all others in each round, in the order
 * of their ids.
 *
 * @param ids All nodes, in the order in which they are sent to.
 * @param ranked The nodes that may crash, by input, lowest first.
 * @param rungs How many nodes crash in round 0, 1, ...; fewer in total than `ranked` contains.
 */
export function planCrashLadder(options: {
  readonly ids: readonly NodeId[];
  readonly ranked: readonly NodeId[];
  readonly rungs: readonly number[];
}): CrashPoint[] {
  const { ids, ranked, rungs } = options;
  const sendOrder = placesOf(ids);
  let taken = 0;
  return rungs.flatMap((count, round) => {
    const crashing = ranked.slice(taken, taken + count);
    taken += count;
    // If no node crashes in the next round, one live node receives the value.
    const receivers = ranked.slice(taken, taken + Math.max(1, rungs[round + 1] ?? 0));
    const last = Math.max(...receivers.map((id) => sendOrder.get(id) ?? 0));
    return crashing.map((node) => {
      const sendsInRound = (sendOrder.get(node) ?? 0) < last ? last : last + 1;
      return { node, afterSends: round * (ids.length - 1) + sendsInRound };
    });
  });
}
