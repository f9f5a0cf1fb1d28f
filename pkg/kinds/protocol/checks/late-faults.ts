/** Says if a check at the end of a run may have failed only because the nodes had no time to recover from a fault. */
import { duration } from '../../../core/rounding.ts';
import type { Disturbance } from '../../../trace/timeline.ts';
import type { ProtocolHistory } from './history.ts';

/** A fault has just healed if it ended within this share of the run's end. */
const RECENT_SHARE = 1 / 4;

/** Returns two sentences, or undefined if the end of the run was calm. */
export function lateFaultAdvice(history: ProtocolHistory): string | undefined {
  const { forMs, settleMs } = history.plan;
  if (forMs !== undefined) return fixedEndAdvice(history);
  return settleMs === undefined ? undefined : settlingAdvice(history, settleMs);
}

function fixedEndAdvice({ timeline }: ProtocolHistory): string | undefined {
  const { endMs, disturbances } = timeline;
  // The nodes can start to recover from a permanent crash at once.
  const endOf = ({ kind, nodes, from, to }: Disturbance): number =>
    kind === 'dead' && to === Infinity && !nodes.some((id) => timeline.isRestarting(id))
      ? from
      : to;
  const calmMs = endMs - Math.max(...disturbances.map(endOf));
  if (calmMs > RECENT_SHARE * endMs) return undefined;
  const state =
    calmMs <= 0
      ? 'A fault was still active when'
      : `The nodes had only ${duration(calmMs)} without faults before`;
  return `${state} protocol.forMs ended the run. If your protocol needs time to recover, use protocol.settleMs instead.`;
}

/** A protocol that backs off can take as long to recover from a fault as the fault lasted. */
function settlingAdvice({ timeline }: ProtocolHistory, settleMs: number): string | undefined {
  const lengths = timeline.faults.map(({ from, to }) => to - from).filter(Number.isFinite);
  const longestMs = Math.max(...lengths);
  if (longestMs < settleMs / 2) return undefined;
  return `A fault lasted ${duration(longestMs)}, and the nodes had ${duration(settleMs)} to recover. If they need longer, raise protocol.settleMs, or shorten random faults with faults.random.lastMs.`;
}
