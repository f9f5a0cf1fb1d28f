/** Describes the points that a custom rule was given. */
import {
  COORDINATES_SHOWN,
  isVector,
  overflowClause,
  type Vector,
} from '../../algorithms/vectors/vector.ts';
import { compareNodeIds, type NodeId } from '../../core/ids.ts';
import { joinWords, names, shortList } from '../../core/wording.ts';
import { digitsFor } from '../../core/digits.ts';

export interface ReceivedPoint {
  readonly from: NodeId;
  readonly isLie: boolean;
  /** Of a long lie, the trace may have only the start. */
  readonly point: Vector;
}

export interface PointWriter {
  readonly pointText: (point: Vector) => string;
  /** Lists the distinct points with their senders, lies first. */
  readonly receivedText: (received: readonly ReceivedPoint[]) => string;
  /** Clauses that say which coordinates are shown, and whether any may have overflowed. */
  readonly remarks: readonly string[];
}

const GROUPS_MAX = 12;

/**
 * Prints enough digits to tell the honest points and the results apart.
 * @param ranked All of the coordinates, with the ones to show first.
 */
export function pointWriter(
  ranked: readonly number[],
  all: readonly ReceivedPoint[],
  results: readonly Vector[] = [],
): PointWriter {
  const axes = ranked.slice(0, COORDINATES_SHOWN).toSorted((a, b) => a - b);
  const near = [...all.filter(({ isLie }) => !isLie).map(({ point }) => point), ...results];
  const spreads = axes.map((k) => {
    const xs = near.map((point) => point[k] ?? 0);
    return Math.max(...xs) - Math.min(...xs);
  });
  const pointText = (point: Vector): string =>
    `(${axes.map((k, i) => coordinateText(point[k], spreads[i])).join(', ')})`;
  const receivedText = (received: readonly ReceivedPoint[]): string => {
    const groups = Map.groupBy(
      received.toSorted((a, b) => Number(b.isLie) - Number(a.isLie)),
      ({ isLie, point }) => `${pointText(point)} from${isLie ? ' Byzantine' : ''}`,
    );
    const texts = [...groups].map(([text, same]) => {
      const senders = [...new Set(same.map(({ from }) => from))].toSorted(compareNodeIds);
      const copies = same.length > senders.length ? ` (${same.length} times)` : '';
      return `${text} ${names(senders)}${copies}`;
    });
    return shortList(texts, GROUPS_MAX);
  };
  const shown =
    axes.length < ranked.length &&
    `these are coordinates ${joinWords(axes.map((k) => `${k + 1}`))}`;
  const overflow = overflowClause(all.map(({ point }) => point).filter(isVector));
  return { pointText, receivedText, remarks: [shown || [], overflow ?? []].flat() };
}

function coordinateText(x: number | undefined, spread = 0): string {
  if (x === undefined) return '?';
  const rounded = Number(x.toPrecision(digitsFor(x, spread, 4)));
  return Math.abs(x) < 1e6 ? String(rounded) : rounded.toExponential().replace('+', '');
}
