/**
 * The description of an algorithm: the faults that it tolerates, what a node waits for and trims, and what is
 * proven. The descriptions are in `synchronous.ts` and `asynchronous.ts`, and `registry.ts` lists them. The
 * configuration, the checkers, the documents and `--list algorithms` use these descriptions. `protocol.ts` runs
 * the algorithms; it is separate, so that code which only reads descriptions does not load the processes.
 */
import type { Model, RuleName, AgreementSetting, StopKind } from '../plan.ts';
import type { Rational } from '../../../core/rational.ts';

/** The text about an algorithm in `docs/theory.md`, in Markdown. */
interface AlgorithmDoc {
  /** How a node computes its next value. */
  readonly update: string;
  /** The number of messages in a round without faults, as a formula. */
  readonly messages: string;
  /** Explains the formula. */
  readonly messagesNote?: string;
  /** What the algorithm does not guarantee. */
  readonly caveats: readonly string[];
}

export interface Algorithm {
  /** The name in the configuration: `agreement.model`. */
  readonly model: Model;
  /** A summary in one line. */
  readonly doc: string;
  /** The paper, and its section. */
  readonly source: string;
  readonly timing: 'synchronous' | 'asynchronous';
  /**
   * The worst faults that are tolerated. Tolerating lies includes omissions, and tolerating omissions includes
   * crashes.
   */
  readonly tolerates: 'crashes' | 'omissions' | 'lies';
  /**
   * Whether a node that lacks a message requests it, and resends its own. Such algorithms tolerate lost messages
   * and restarted nodes.
   */
  readonly retransmits: boolean;
  /** The supported ways of averaging; the first is the default. */
  readonly rules: readonly [RuleName, ...RuleName[]];
  /**
   * Set when the rule `mean` does more than average the trimmed values, so that no user-defined rule can replace
   * it.
   */
  readonly specialMean?: true;
  /** The supported stop modes. */
  readonly stops: readonly StopKind[];
  /** The k of the resilience condition "n > kf", which depends on the stop mode. */
  nodesPerFault(stop: StopKind): number;
  /** Present when the resilience condition has another form. */
  condition?(setting: AgreementSetting): Resilience;
  /** How many values end a round, including the node's own. */
  quorum(setting: AgreementSetting): number;
  /**
   * How many values the next value must be computed from, and whether the node's own must be among them.
   * @param senders How many other nodes send to this node: fewer than n - 1 on an incomplete graph.
   */
  valuesUsed(
    setting: AgreementSetting,
    senders: number,
  ): { readonly least: number; readonly most: number; readonly own: boolean };
  /** What replaces a value that is missing at the end of a round: nothing, the node's own value, or 0 at all nodes. */
  readonly missing: 'left out' | 'own' | 'zero';
  /**
   * Set when any two nodes have n - f senders in common, and have received the same value from each, even from a
   * liar.
   */
  readonly commonCore?: true;
  /**
   * How many values are dropped on each side.
   * @param estimating True in round 0 of `stop: local`, from which a node estimates how many rounds it needs.
   *   The estimate holds only if all later values of correct nodes lie within the range that each of them
   *   received in round 0. This takes a trim of f, and of 2f in async-byzantine.
   */
  trim(setting: AgreementSetting, estimating: boolean): number;
  /** The k of select_k: in how many values the multisets of two nodes may differ. 0 selects all. */
  selectStep(setting: AgreementSetting): number;
  /**
   * The largest possible spread(after) / spread(before) of any one round, for a setting inside its condition
   * with f > 0. 1 or more when the spread need not shrink.
   */
  factor(setting: AgreementSetting): Rational;
  /** Set when the factor of a round depends on how many nodes crash in it. */
  readonly factorByCrashes?: true;
  /** Set when other nodes vouch for each value, and a node drops a value that gets too few votes. */
  readonly vouchesForValues?: true;
  /** Set when a node hears only its neighbours in a graph. */
  readonly onGraph?: true;
  /** Set when faults are counted by their kind: asymmetric, symmetric and benign. */
  readonly mixesFaults?: true;
  /** Present when nodes may differ after a round even if f is 0, because they need not use the same values. */
  readonly differsWithoutFaults?: true;
  /**
   * Present when only the spread after R rounds is bounded, by `factor`^R times the spread of the inputs. A
   * single round that begins with a smaller spread may widen it.
   */
  readonly boundsWholeRunOnly?: true;
  /**
   * Present when a run does better than its rounds one by one, because each fault can do harm only once: the
   * largest possible spread(after R rounds) / spread(before the first) for R = 1, 2, ...; the last is 0.
   */
  runRatios?(setting: AgreementSetting): Iterable<Rational>;
  /** How many messages all nodes together send in a round without faults. With `amplifiesEchoes` it is the minimum. */
  messagesPerRound(setting: AgreementSetting): number;
  /** Set when nodes also repeat what enough others have sent, so that a round may take more messages. */
  readonly amplifiesEchoes?: true;
  readonly page: AlgorithmDoc;
}

/** Whether the algorithm supports a rule. A user-defined rule may take the place of the mean, and of the rules for graphs. */
export function supportsRule({ rules, specialMean, onGraph }: Algorithm, rule: RuleName): boolean {
  if (rule !== 'own') return rules.includes(rule);
  return onGraph === true || (rules.includes('mean') && specialMean !== true);
}

/** Every node sends its value to every other: n (n - 1). */
export function allToAll({ n }: AgreementSetting): number {
  return n * (n - 1);
}

/** Whether a setting is inside its model. */
export interface Resilience {
  readonly holds: boolean;
  /** Such as `n > 3f`. */
  readonly rule: string;
  /** The condition with this setting's numbers, for people. */
  readonly condition: string;
}
