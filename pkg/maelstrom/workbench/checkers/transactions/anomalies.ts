/**
 * Defines the transaction anomalies and the implications between them. G0 through G2-item are from A. Adya, "Weak
 * Consistency" (1999), chapters 3 and 4. Lost update is from P. Bailis et al., "Highly Available Transactions" (2013),
 * and internal consistency is from A. Cerone et al. (2015). The remaining anomalies and all the names are from
 * K. Kingsbury and P. Alvaro, "Elle" (2020).
 */

/** The types of dependency cycle, most severe first. All reads are item reads, never predicate reads. */
export const CYCLE_TYPES = ['G0', 'G1c', 'G-single', 'G-nonadjacent', 'G2-item'] as const;

export type CycleType = (typeof CYCLE_TYPES)[number];

/** A cycle can also include process-order or real-time edges. */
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

/** An anomaly or family of anomalies that a consistency model can forbid. */
export type AnomalyFamily = Anomaly | `${CycleFamily}${(typeof ORDERS)[number]}`;

const ORDERS = ['', '-process', '-realtime'] as const;

/** Pairs each anomaly with the more general anomalies that it implies. */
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
  // We can't tell what a transaction with a malformed response read, so assume that it read uncommitted data (G1a).
  ['unexpected-steps', ['G1a']],
  // A value that was never written was never committed either, so it counts as a read of uncommitted data.
  ['garbage-read', ['G1a']],
  // A transaction that reads its own later write depends on itself, which is the smallest possible cycle.
  ['future-read', ['G1c']],
  // If two reads disagree about the append order, they can't both have observed committed state.
  ['incompatible-order', ['G1a']],
  ['dirty-update', ['G1a']],
  ['lost-update', ['G2-item']],
]);

/** Returns the anomaly and every anomaly that it implies. */
export function impliedBy(anomaly: AnomalyFamily): ReadonlySet<AnomalyFamily> {
  const found = new Set<AnomalyFamily>([anomaly]);
  for (const next of found) {
    for (const implied of IMPLIES.get(next) ?? []) found.add(implied);
  }
  return found;
}
