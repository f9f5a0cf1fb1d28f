/** The resolved parameters of a run of `experiment: vectors`, for the nodes and the checkers. */
import type { CrashPoint } from '../../core/crash-point.ts';
import type { NodeId } from '../../core/ids.ts';
import type { ValueJson } from '../agreement/arithmetic.ts';
import type { PointJson } from './point.ts';
import type { VectorValidity, VectorRuleName } from './rules.ts';

export interface VectorsPlan {
  readonly experiment: 'vectors';
  /** All nodes, in id order. */
  readonly ids: readonly NodeId[];
  /** The initial point of each node, by id. All have the same number of coordinates. */
  readonly inputs: Readonly<Record<string, PointJson>>;
  readonly rule: VectorRuleName;
  /** The validity that the run has to satisfy. */
  readonly validity: VectorValidity;
  /** The most nodes that crash or lie. Above what the rule tolerates, the run is outside its model. */
  readonly f: number;
  /** The largest allowed distance between decisions. Above 0. */
  readonly epsilon: ValueJson;
  /** R: a node decides the point that it holds at the start of this round. */
  readonly rounds: number;
  /** The Byzantine nodes. */
  readonly liars: readonly NodeId[];
  readonly crashes: readonly CrashPoint[];
  /** Present when the experiment intentionally runs outside its model: the reason. */
  readonly outsideModel?: string;
}

/** d: the number of coordinates. */
export function dimensionOf({ inputs }: Pick<VectorsPlan, 'inputs'>): number {
  return Object.values(inputs)[0]?.length ?? 0;
}
