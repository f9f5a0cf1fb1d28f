/** Every node is told about each join, and in a custom protocol about each crash, which is too much in a large group. */
import { isKilling } from '../../../faults/traits.ts';
import { faultsOf, kindSetting, nodeCount } from '../nodes.ts';
import { selectionSize } from '../schedule-entry.ts';
import { isLargeScale } from '../large-scale.ts';
import type { ConfigRule } from './rule.ts';
import type { Experiment } from '../../experiment.ts';

/** The most notices that one fault can cause. They're all in flight at once. */
export const NOTICES_MAX = 2_000_000;

export const noticeRule = <E extends Experiment>(
  tellsCrashes: (experiment: E) => boolean,
): ConfigRule<E> => ({
  doc: `The number of nodes times the number that join at once can't exceed ${NOTICES_MAX}. The same goes for crashes in a custom protocol, unless \`protocol.hideDeaths\` is set.`,
  reads: ['nodes', 'gossip', 'averaging', 'protocol', 'network', 'trace', 'faults'],
  check(experiment, refuse) {
    const n = nodeCount(experiment);
    const most = Math.floor(NOTICES_MAX / n);
    if (most >= n || isLargeScale(experiment)) return;
    const { schedule, random, crash } = faultsOf(experiment);
    const limit = `so with ${n} nodes, at most ${most} can`;
    const joins = `Every node is told about each join, ${limit} join at once. Lower this number.`;
    const crashes = `Every node is told about each crash, ${limit} crash at once. Lower this number, or set protocol.hideDeaths to true.`;
    for (const [i, { fault, nodes }] of schedule.entries()) {
      if (selectionSize(nodes, experiment) <= most) continue;
      const path = ['faults', 'schedule', i, 'nodes'];
      if (fault === 'join') refuse(path, joins);
      else if (tellsCrashes(experiment) && isKilling(fault)) refuse(path, crashes);
    }
    if ((random?.joins ?? 0) > most) refuse('faults.random.joins', joins);
    // These faults can hit up to f nodes.
    const isUpToF = Boolean(random?.restarts ?? random?.all) || Boolean(crash?.probability);
    if (tellsCrashes(experiment) && isUpToF && (kindSetting(experiment, 'f') ?? 0) > most)
      refuse('protocol.f', crashes);
  },
});
