/** Explains a timeout that no higher limit would fix. */
import { names } from '../../core/wording.ts';
import { cutsOffPermanently } from '../../faults/traits.ts';
import { startMs, type ScheduledFault } from '../../faults/schedule.ts';

/** Returns a clause to append to the cause, or '' if every fault that cuts off a node also heals. */
export function endlessFaultsText(schedule: readonly ScheduledFault[], runMs: number): string {
  const endless = schedule.filter(
    (fault) => startMs(fault) <= runMs && cutsOffPermanently(fault.action, fault.forMs),
  );
  const nodes = [...new Set(endless.flatMap((fault) => fault.nodes))];
  return nodes.length === 0
    ? ''
    : `, and a fault on ${names(nodes)} never healed, because it has no forMs`;
}
