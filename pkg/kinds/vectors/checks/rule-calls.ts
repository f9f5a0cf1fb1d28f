/** Finds the calls of a custom rule that broke a claim, and describes them. */
import { centroidOf, distanceOf, type Vector } from '../../../algorithms/vectors/vector.ts';
import { type NodeId } from '../../../core/ids.ts';
import { isArray, type Json } from '../../../core/json.ts';
import { capitalize } from '../../../core/wording.ts';
import type { VectorsHistory } from '../history.ts';
import type { Ratio } from './yardstick.ts';
import { pointWriter, type ReceivedPoint } from '../received-points.ts';
import { numberOf } from '../../../core/rounding.ts';

export interface RuleCall {
  readonly id: NodeId;
  readonly round: number;
  readonly received: readonly ReceivedPoint[];
  readonly result: Vector;
}

/** Lists the honest nodes' calls in a round. */
export function callsIn(history: VectorsHistory, round: number): readonly RuleCall[] {
  const { plan, nodes } = history;
  return history.honest.flatMap(({ id, rounds }) => {
    const fact = rounds.find((it) => it.round === round + 1);
    if (fact === undefined) return [];
    const wholeFrom = (from: NodeId): Json | undefined =>
      plan.liars.includes(from)
        ? plan.lies?.find((it) => round === 0 && it.from === from && it.to === id)?.point
        : nodes.get(from)?.heldIn(round);
    const received = fact.heard.map(([from, start]) => {
      const json = wholeFrom(from) ?? start;
      return {
        from,
        isLie: plan.liars.includes(from),
        point: isArray(json) ? json.map((x) => numberOf(x) ?? Number(x)) : [],
      };
    });
    return history.vectors([fact.value]).map((result) => ({ id, round, received, result }));
  });
}

/** Returns the first call whose result is outside a region. */
export function firstEscape(
  history: VectorsHistory,
  isOutside: (point: Vector) => boolean,
): readonly RuleCall[] {
  const lastRound = Math.max(...history.honest.map((node) => node.lastRound));
  for (let round = 0; round < lastRound; round++) {
    const call = callsIn(history, round).find(({ result }) => isOutside(result));
    if (call !== undefined) return [call];
  }
  return [];
}

/** Returns the call that set a round's kappa, or the two that set its factor. */
export function callsBehind(
  history: VectorsHistory,
  ratio: Ratio,
  round: number,
): readonly RuleCall[] {
  const calls = callsIn(history, round);
  if (ratio === 'factor') {
    const pairs = calls.flatMap((a, i) => calls.slice(i + 1).map((b) => [a, b] as const));
    return highest(pairs, ([a, b]) => distanceOf(a.result, b.result)).flat();
  }
  const mean = centroidOf(history.vectors(history.pointsIn(round, history.correct)));
  const counted = calls.filter(({ id }) => history.correct.some((node) => node.id === id));
  return highest(counted, ({ result }) => distanceOf(result, mean));
}

function highest<T>(items: readonly T[], heightOf: (item: T) => number): readonly T[] {
  const heights = items.map(heightOf);
  const place = heights.indexOf(heights.reduce((a, b) => Math.max(a, b), 0));
  return items.slice(place, place + 1);
}

/** Ranks the coordinates by how far the calls' results are from the honest points that the nodes got. */
export function keyAxes(calls: readonly RuleCall[]): readonly number[] {
  const received = calls.flatMap((call) => call.received);
  const mean = centroidOf(received.filter(({ isLie }) => !isLie).map(({ point }) => point));
  const gap = (k: number): number =>
    Math.max(...calls.map(({ result }) => Math.abs((result[k] ?? 0) - (mean[k] ?? 0))));
  return [...mean.keys()].toSorted((a, b) => gap(b) - gap(a));
}

/** Says what each node got and returned. The text continues a sentence that has no period yet. */
export function callsText(calls: readonly RuleCall[]): string {
  const { pointText, receivedText, remarks } = pointWriter(
    keyAxes(calls),
    calls.flatMap(({ received }) => received),
    calls.map(({ result }) => result),
  );
  const sentences = calls.map(
    ({ id, round, received, result }) =>
      `In round ${round}, ${id}'s rule returned ${pointText(result)} for ${receivedText(received)}`,
  );
  return ['', ...sentences, ...remarks.map(capitalize)].join('. ');
}
