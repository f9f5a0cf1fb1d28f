/** Generates the network splits for `faults.liars.strategy: twins` from the seed. */
import type { Random } from '../../core/random.ts';
import type { ScheduledFault } from '../../faults/schedule.ts';
import { delayBounds, usedDelays } from '../../experiment/delays.ts';
import type { ProtocolExperiment } from './schema.ts';
import { rosterOf } from '../../experiment/schema/nodes.ts';

const SPLITS_MAX = 24;

/** The longest mean duration of a split, in message delays and in ms. We use whichever limit is higher. */
const [MEAN_DELAYS_MAX, MEAN_MS_MAX] = [30, 300];

/**
 * Returns back-to-back splits, each with new random sides. Each seed draws their mean duration on a log scale, so users
 * don't have to say how long their protocol's rounds are.
 */
export function drawTwinSplits(
  experiment: ProtocolExperiment,
  random: Random,
): readonly ScheduledFault[] {
  const { faults, protocol, network, master } = experiment;
  if (faults.liars?.strategy !== 'twins') return [];
  const isListed = faults.schedule.some(({ fault }) => fault === 'twins');
  // Leave at least half of the run for the held messages to arrive, and for the nodes to act on them.
  const usualMs = isListed ? 0 : (protocol.forMs ?? master.runMs / 2) / 2;
  const { splitForMs = usualMs, hold = true } = faults.liars;
  const endMs = Math.min(splitForMs, master.runMs);
  const delayMs = usedDelays({ network, nodes: experiment.nodes });
  const delay = Math.max(
    1,
    typeof delayMs === 'object' && 'mean' in delayMs ? delayMs.mean : delayBounds(delayMs).max / 2,
  );
  const longest = Math.min(endMs / 2, Math.max(MEAN_MS_MAX, MEAN_DELAYS_MAX * delay));
  const stream = random.fork('twins');
  const meanMs = delay * (longest / delay) ** stream.float();
  // Some seeds start later, to reach the later requests and rounds of a long run.
  const { load, requests } = protocol;
  const busyMs = Math.max(
    protocol.forMs ?? 0,
    load ? load.fromMs + load.forMs : 0,
    ...requests.map(({ atMs }) => atMs),
  );
  const spareMs = Math.max(0, Math.min(busyMs, endMs) - (SPLITS_MAX * meanMs) / 2);
  let ms = stream.chance(1 / 2) ? 0 : Math.floor(stream.float() * spareMs);
  const honest = rosterOf(experiment).honest;
  const splits: ScheduledFault[] = [];
  for (let turns = 0; turns < SPLITS_MAX && ms < endMs && honest.length > 0;) {
    const nodes = honest.filter(() => stream.chance(1 / 2));
    // Draw again rather than start without a split, because a short run could end before the first one.
    if (nodes.length === 0 && turns === 0) continue;
    const forMs = Math.min(endMs - ms, Math.ceil(stream.exponential(meanMs)) || 1);
    if (nodes.length > 0)
      splits.push({ action: { kind: 'twins', hold }, nodes, when: { kind: 'time', ms }, forMs });
    [ms, turns] = [ms + forMs, turns + 1];
  }
  return splits;
}
