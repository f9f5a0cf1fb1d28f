/**
 * The anomalies of transactions, and which of them imply others. Sources: A. Adya, "Weak Consistency" (1999),
 * chapters 3 and 4, for G0 to G2-item; P. Bailis et al., "Highly Available Transactions" (2013), for lost
 * update; A. Cerone et al. (2015) for internal consistency; K. Kingsbury, P. Alvaro, "Elle" (2020), for the
 * rest and for the names, which are those of its results.
 */

/** Cycles of dependencies, the most severe first. All reads here are of single items. */
export const CYCLE_TYPES = ['G0', 'G1c', 'G-single', 'G-nonadjacent', 'G2-item'] as const;

export type CycleType = (typeof CYCLE_TYPES)[number];

/** A cycle may also include edges for the order of a process, or for real time. */
export type CycleAnomaly = CycleType | `${CycleType}-process` | `${CycleType}-realtime`;

export type Anomaly =
  | CycleAnomaly
  | 'G1a'
  | 'G1b'
  | 'garbage-read'
  | 'unexpected-steps'
  | 'internal'
  | 'future-read'
  | 'incompatible-order'
  | 'dirty-update'
  | 'lost-update'
  | 'duplicate-elements'
  | 'cyclic-versions';

type CycleFamily = CycleType | 'G1' | 'G2';

/** What models forbid: anomalies, or families of them. */
export type AnomalyFamily = Anomaly | `${CycleFamily}${(typeof ORDERS)[number]}`;

const ORDERS = ['', '-process', '-realtime'] as const;

/** Each anomaly with the more general ones of which it is a special case. */
const BASE_IMPLICATIONS: readonly (readonly [CycleFamily, readonly CycleFamily[]])[] = [
  ['G0', ['G1c']],
  ['G1c', ['G1']],
  ['G-single', ['G-nonadjacent']],
  ['G-nonadjacent', ['G2-item']],
  ['G2-item', ['G2']],
  ['G1', []],
  ['G2', []],
];

const IMPLIES = new Map<AnomalyFamily, readonly AnomalyFamily[]>([
  ...BASE_IMPLICATIONS.flatMap(([name, implied]) =>
    ORDERS.map((order, i): readonly [AnomalyFamily, readonly AnomalyFamily[]] => {
      const next = ORDERS[i + 1];
      const weaker: readonly AnomalyFamily[] = next === undefined ? [] : [`${name}${next}`];
      return [
        `${name}${order}`,
        [...implied.map((other): AnomalyFamily => `${other}${order}`), ...weaker],
      ];
    }),
  ),
  ['G1a', ['G1']],
  ['G1b', ['G1']],
  // The result of the read is unknown, so no guarantee can be confirmed.
  ['unexpected-steps', ['G1a']],
  // No transaction wrote the value that was read.
  ['garbage-read', ['G1a']],
  // A read of a later write in the same transaction is the smallest cycle.
  ['future-read', ['G1c']],
  // If two reads do not fit the same order of appends, they cannot both be committed states.
  ['incompatible-order', ['G1a']],
  ['dirty-update', ['G1a']],
  ['lost-update', ['G2-item']],
]);

/** The anomaly itself, and all others that it implies. */
export function impliedBy(anomaly: AnomalyFamily): ReadonlySet<AnomalyFamily> {
  const found = new Set<AnomalyFamily>([anomaly]);
  for (const next of found) {
    for (const implied of IMPLIES.get(next) ?? []) found.add(implied);
  }
  return found;
}
