/**
 * Measures each node's clock offset from the master, so that trace timestamps are comparable. Host clocks can be off by
 * 20 ms or more. On a busy machine, about one new process in a hundred has a clock that's off by 17 to 200 ms.
 *
 * The master requests a node's time, and the node reads its clock between the request and the response. The offset from
 * the midpoint is therefore accurate to within half the round trip, however asymmetric the delays are. We keep the
 * sample with the shortest round trip (D. Mills 1985, RFC 958, and 1991, "Internet time synchronization").
 */
import type { NodeId } from '../../core/ids.ts';
import { idList } from '../id-list.ts';
import type { MasterFact } from '../../trace/facts.ts';

/** How far a node's clock is ahead of the master's. */
interface ClockOffset {
  readonly offsetMs: number;
  /** An upper bound on the error of the offset. */
  readonly errorMs: number;
}

interface SurveyPort {
  /** The master's clock, in ms since the Unix epoch. */
  readonly now: () => number;
  /** Requests a node's time. Resolves to undefined if the node doesn't respond. */
  readonly requestTime: (id: NodeId) => Promise<number | undefined>;
}

/** The maximum number of round trips per node. */
const ROUND_TRIPS_MAX = 5;

/** Stop measuring a node once its error is this small. */
const PRECISE_ENOUGH_MS = 0.25;

/** Don't start another pass over the nodes after this many ms. */
const SURVEY_MS = 500;

/** How many nodes to query at a time. With more, responses would queue up and inflate the round-trip times. */
const CONCURRENT_MAX = 4;

/**
 * Measures the nodes' clock offsets. An offset within the measurement error is rounded to 0, because processes on one
 * machine usually share a clock and measurements on a busy machine are noisy.
 * @returns the offsets of the nodes that responded.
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

/** Makes one round trip and keeps its offset if it's the most precise so far. */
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

/** Explains why a run can't go on, if a survey missed a node. The checks would take that node's times as exact. */
export function unmeasuredClocks(
  ids: readonly NodeId[],
  { offsets }: MasterFact<'clocks'>,
): string | undefined {
  const missed = ids.filter((id) => !Object.hasOwn(offsets, id));
  return missed.length === 0
    ? undefined
    : `${idList(missed)} didn't respond when the master measured the clocks`;
}

/** The error from reading two clocks one after the other, and from rounding. */
const LOCAL_ERROR_MS = 0.05;

/**
 * Finds the offsets of processes on this machine. They share its monotonic clock, so slow responses add no error.
 * @param anchorMs The master's `clockAnchorMs`.
 */
export async function compareLocalClocks(
  ids: readonly NodeId[],
  anchorMs: number,
  requestAnchor: (id: NodeId) => Promise<number | undefined>,
): ReturnType<typeof surveyClocks> {
  const anchors = await Promise.all(ids.map(async (id) => [id, await requestAnchor(id)] as const));
  return new Map(
    anchors.flatMap(([id, ms]) =>
      ms === undefined ? [] : [[id, { offsetMs: ms - anchorMs, errorMs: LOCAL_ERROR_MS }]],
    ),
  );
}
