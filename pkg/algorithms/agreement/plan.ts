/**
 * The resolved parameters of a run of approximate agreement. The lab gives them to every node and writes them
 * into the first record of the trace, and the checkers use them.
 */

import type { CrashPoint } from '../../core/crash-point.ts';
import type { Millis, NodeId } from '../../core/ids.ts';
import type { ValueJson } from './arithmetic.ts';
import type { DelphiSpec } from './rounds/delphi-grid.ts';
import { fromText, type Rational } from '../../core/rational.ts';
import { memoizeWeakly } from '../../core/memoize.ts';

/** The algorithm, named after its timing and failure model. It determines what a node waits for and trims. */
export type Model = (typeof MODELS)[number];

/** How a node averages the values that are left after trimming. */
export type AverageName = 'mean' | 'midpoint' | 'select' | 'median';

/** How a node averages the values of its neighbours in a graph. */
export type NeighbourRuleName = 'w-msr' | 'iabc';

type BuiltInRule = AverageName | NeighbourRuleName;

/** `own`: a user-defined function (`own-rule.ts`). */
export type RuleName = BuiltInRule | 'own';

/** Who decides when the run stops: the oracle (`master`), a fixed number of rounds, or each node. */
export type StopKind = 'master' | 'rounds' | 'local';

/** Each model is described in the folder `algorithms`. */
export const MODELS = [
  'sync-crash',
  'async-crash',
  'sync-byzantine',
  'async-byzantine',
  'sync-omission',
  'sync-mixed',
  'async-witness',
  'sync-gradecast',
  'sync-fca',
  'async-binary',
  'async-delphi',
  'sync-graph',
] as const;
export const AVERAGES: readonly AverageName[] = ['mean', 'midpoint', 'select', 'median'];
export const RULES: readonly BuiltInRule[] = [...AVERAGES, 'w-msr', 'iabc'];
export const STOPS: readonly StopKind[] = ['master', 'rounds', 'local'];

/** The model and the averaging rule of a node, with the number of nodes and faults. */
export interface AgreementSetting {
  readonly model: Model;
  readonly rule: RuleName;
  /** Number of nodes. */
  readonly n: number;
  /** The most faulty nodes (f or t in the papers). `0 <= f < n`. */
  readonly f: number;
  /** In sync-mixed: f by kind of fault. */
  readonly mixed?: FaultMix | undefined;
  /** The contraction factor of one round that a user-defined rule claims. */
  readonly claimed?: Rational | undefined;
}

/** The most faulty nodes by kind (`models/synchronous.ts`). */
export interface FaultMix {
  readonly asymmetric: number;
  readonly symmetric: number;
  readonly benign: number;
}

/** The part of a plan on which rules and bounds depend. */
export function settingOfPlan({
  model,
  rule,
  ids,
  f,
  mixed,
  claimed,
}: AgreementPlan): AgreementSetting {
  return {
    model,
    rule,
    n: ids.length,
    f,
    ...(mixed === undefined ? {} : { mixed }),
    ...(claimed === undefined ? {} : { claimed: fromText(claimed) }),
  };
}

/** Whether the rule is built in, and trims and averages all received values regardless of their senders. */
export function isAverage(rule: RuleName): rule is AverageName {
  return rule !== 'w-msr' && rule !== 'iabc' && rule !== 'own';
}

export interface AgreementPlan {
  readonly experiment: 'agreement';
  /** All nodes of the experiment, in id order; n is their number. */
  readonly ids: readonly NodeId[];
  /** On an incomplete graph: the receivers of each node. Absent: all send to all. */
  readonly speaksTo?: Readonly<Record<string, readonly NodeId[]>>;
  /**
   * On an incomplete graph that tolerates f liars: the number of rounds in which one part of the honest nodes
   * reaches the others, for every split into two parts (`algorithms/topology/propagation.ts`).
   */
  readonly propagation?: number;
  /**
   * On a graph without faults: the weight that each node gives to each of its senders, as a fraction such as "1/3". The
   * rest is that of its own value. Absent: all are equal.
   */
  readonly weights?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** On a graph: f limits the liars that each honest node hears. Absent: it limits all faulty nodes together. */
  readonly fPer?: 'neighbourhood';
  /** The initial value of each node, by id. */
  readonly inputs: Readonly<Record<string, ValueJson>>;
  readonly model: Model;
  readonly rule: RuleName;
  /** With `rule: own`: the user's file, bundled with its imports. */
  readonly code?: string;
  /** With `rule: own`: the contraction factor of one round that the rule claims, such as "1/2". */
  readonly claimed?: string;
  readonly f: number;
  /** In sync-mixed: f by kind of fault. */
  readonly mixed?: FaultMix;
  /** In async-delphi: the positions of its checkpoints. */
  readonly delphi?: DelphiSpec;
  /** In sync-fca: d_0, the largest distance between the inputs of honest nodes. */
  readonly delta?: ValueJson;
  /** The largest allowed distance between decisions. Above 0. */
  readonly epsilon: ValueJson;
  readonly stop: StopKind;
  /** The fixed number of rounds R; present exactly when `stop` is `rounds`. */
  readonly rounds?: number;
  /** A node that reaches this round without a decision gives up. */
  readonly maxRounds: number;
  readonly arithmetic: 'float' | 'rational';
  /** In synchronous models: the longest duration of a round. */
  readonly roundMs: Millis;
  /**
   * If the network may lose messages: how long a node waits without progress before it requests missing values
   * again. Absent: nothing is repeated.
   */
  readonly resendMs?: Millis;
  /** The Byzantine nodes. */
  readonly liars: readonly NodeId[];
  /** Which nodes crash after how many sends. */
  readonly crashes: readonly CrashPoint[];
  /** Present when the experiment intentionally runs outside its model: the reason. No guarantee holds. */
  readonly outsideModel?: string;
}

/** Which nodes exchange values: all of them, or the neighbours in the plan's graph. */
type PlanTopology = Pick<AgreementPlan, 'ids' | 'speaksTo'>;

/** The nodes to which `self` sends its values. */
export function receiversOf(self: NodeId, { ids, speaksTo }: PlanTopology): readonly NodeId[] {
  return speaksTo === undefined ? ids.filter((id) => id !== self) : (speaksTo[self] ?? []);
}

/** The nodes whose values `self` receives, in the order of `ids`. */
export function sendersOf(self: NodeId, plan: PlanTopology): readonly NodeId[] {
  if (plan.speaksTo === undefined) return plan.ids.filter((id) => id !== self);
  return sendersByNode(plan).get(self) ?? [];
}

/** Checks ask for every node in every round, so the graph is only reversed once. */
const sendersByNode = memoizeWeakly(({ ids, speaksTo }: PlanTopology) => {
  const senders = new Map(ids.map((id): [NodeId, NodeId[]] => [id, []]));
  for (const from of ids) for (const to of new Set(speaksTo?.[from])) senders.get(to)?.push(from);
  return senders;
});
