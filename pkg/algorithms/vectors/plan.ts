/** The resolved parameters of an `experiment: vectors` run, used by the nodes and the checks. */
import type { CrashPoint } from '../../core/crash-point.ts';
import type { NodeId } from '../../core/ids.ts';
import type { ValueJson } from '../agreement/arithmetic.ts';
import type { PointJson } from './point.ts';
import type { VectorValidity, VectorRuleName } from './rules.ts';

export interface VectorsPlan {
  readonly experiment: 'vectors';
  /** All nodes, sorted by ID. */
  readonly ids: readonly NodeId[];
  /** Each node's initial point, keyed by ID. All points have the same number of coordinates. */
  readonly inputs: Readonly<Record<string, PointJson>>;
  readonly rule: VectorRuleName;
  /** The validity condition that the run must satisfy. */
  readonly validity: VectorValidity;
  /** The maximum number of faulty nodes. If the rule can't tolerate this many, the run is outside the fault model. */
  readonly f: number;
  /** The maximum allowed distance between decisions. Must be positive. */
  readonly epsilon: ValueJson;
  /** The number of rounds R. A node decides the point that it holds at the start of round R. */
  readonly rounds: number;
  /** The Byzantine nodes. */
  readonly liars: readonly NodeId[];
  readonly crashes: readonly CrashPoint[];
  /** If the experiment deliberately runs outside the fault model, this says why. */
  readonly outsideModel?: string;
}

/** Returns d, the number of coordinates. */
export function dimensionOf({ inputs }: Pick<VectorsPlan, 'inputs'>): number {
  return Object.values(inputs)[0]?.length ?? 0;
}
