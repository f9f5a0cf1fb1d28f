/**
 * Measures the offsets of the nodes' clocks from the master's, so that the times in the trace are comparable. Hosts
 * are off by 20 ms and more, and about one fresh process in a hundred on a busy machine by 17 to 200 ms.
 *
 * The master requests a node's time. The node reads its clock between request and reply, so the offset from their
 * midpoint is wrong by at most half the round trip, however asymmetric the delays are. Of several round trips the
 * shortest counts (D. Mills 1985, RFC 958, and 1991, "Internet time synchronization").
 */
import type { NodeId } from '../../core/ids.ts';

/** How far a node's clock is ahead of the master's. */
interface ClockOffset {
  readonly offsetMs: number;
  /** An upper bound on the error of the offset. */
  readonly errorMs: number;
}

interface SurveyPort {
  /** The master's clock, in ms since 1970. */
  readonly now: () => number;
  /** Requests a node's time; undefined when the node does not answer. */
  readonly requestTime: (id: NodeId) => Promise<number | undefined>;
}

/** The most round trips per node. */
const ROUND_TRIPS_MAX = 5;

/** An error this small needs no further round trips. */
const PRECISE_ENOUGH_MS = 0.25;

/** No new pass over the nodes begins after this time, in ms. */
const SURVEY_MS = 500;

/** How many nodes are queried at a time. Queued replies would lengthen the round trips. */
const CONCURRENT_MAX = 4;

/**
 * An offset within the measurement error counts as 0: processes of one machine mostly share a
 * clock, and a busy machine measures badly.
 * @returns the offsets of the nodes that answered.
 */
export async function surveyClocks(
  ids: readonly NodeId[],
  port: SurveyPort,
): Promise<ReadonlyMap<NodeId, ClockOffset>> {
  const best = new Map<NodeId, ClockOffset>();
  const begun = port.now();
  for (let trip = 0; trip < ROUND_TRIPS_MAX && port.now() - begun < SURVEY_MS; trip++) {
    const imprecise = ids.filter((id) => (best.get(id)?.errorMs ?? Infinity) > PRECISE_ENOUGH_MS);
    for (let next = 0; next < imprecise.length; next += CONCURRENT_MAX) {
      await Promise.all(
        imprecise.slice(next, next + CONCURRENT_MAX).map((id) => measureOffset(id, port, best)),
      );
    }
  }
  return new Map([...best].map(([id, found]) => [id, zeroIfInsignificant(found)] as const));
}

function zeroIfInsignificant({ offsetMs, errorMs }: ClockOffset): ClockOffset {
  const size = Math.abs(offsetMs);
  return size > errorMs ? { offsetMs, errorMs } : { offsetMs: 0, errorMs: errorMs + size };
}

/** Makes one round trip, and keeps its offset if it is the most precise so far. */
async function measureOffset(
  id: NodeId,
  { now, requestTime }: SurveyPort,
  best: Map<NodeId, ClockOffset>,
): Promise<void> {
  const sentAt = now();
  const nodeTime = await requestTime(id);
  const receivedAt = now();
  const errorMs = (receivedAt - sentAt) / 2;
  if (nodeTime === undefined || errorMs >= (best.get(id)?.errorMs ?? Infinity)) return;
  best.set(id, { offsetMs: nodeTime - (sentAt + receivedAt) / 2, errorMs });
}
