/** Sentences that all kinds share about which nodes failed, and how many failures a run tolerates. */
import type { NodeId } from '../core/ids.ts';
import type { ProcessHistory } from './process-history.ts';
import type { RunHistory } from './run-history.ts';
import { count, names } from './wording.ts';

/** `n3 and n5 crashed, n6 crashed and was restarted, and n7 lied` */
export function failuresText(
  { nodes }: RunHistory<ProcessHistory>,
  liars: readonly NodeId[],
): string {
  const all = [...nodes.values()];
  const idsOf = (some: typeof all): readonly NodeId[] => some.map(({ id }) => id);
  const dead = idsOf(all.filter((node) => node.dead));
  const back = idsOf(all.filter((node) => !node.dead && node.restarts > 0));
  const deeds = [
    ...(dead.length === 0 ? [] : [`${names(dead)} crashed`]),
    ...(back.length === 0
      ? []
      : [`${names(back)} crashed and ${back.length === 1 ? 'was' : 'were'} restarted`]),
    ...(liars.length === 0 ? [] : [`${names(liars)} lied`]),
  ];
  const last = deeds.pop();
  if (last === undefined) return 'No node failed';
  return deeds.length === 0 ? last : `${deeds.join(', ')}, and ${last}`;
}

/**
 * `2 faulty nodes are tolerated`
 * @param isProven Whether theory guarantees the number. If not, f is only a setting of the algorithm.
 */
export function toleratedText(f: number, isProven = true): string {
  if (!isProven) return `the algorithm is set to tolerate ${count(f, 'faulty node')}`;
  if (f === 0) return 'no faulty node is tolerated';
  return `${count(f, 'faulty node')} ${f === 1 ? 'is' : 'are'} tolerated`;
}
