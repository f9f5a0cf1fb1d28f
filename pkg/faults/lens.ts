/**
 * How a liar reads and changes the messages of a protocol without knowing the protocol. Only reading and
 * writing a value is required. A protocol leaves out what its messages do not support, and adversaries that
 * need it are refused.
 */
import type { NodeId } from '../core/ids.ts';

/** The arithmetic that a liar needs. */
export interface Numbers<V> {
  readonly compare: (a: V, b: V) => number;
  /** Requires a <= b. */
  readonly midpoint: (a: V, b: V) => V;
  /** The value shifted by the distance from `from` to `to`; undefined beyond the largest number. */
  readonly shift: (value: V, from: V, to: V) => V | undefined;
  /** The value nearest to a double. */
  readonly of: (value: number) => V;
  /** The double nearest to a value. */
  readonly toNumber: (value: V) => number;
}

/** The value that a message claims for its sender. */
export interface Claim<V> {
  /**
   * The step of the protocol to which the claim belongs. A node that sends a message of a step has completed all
   * earlier ones. If a round has several phases, each is a step.
   */
  readonly round: number;
  readonly value: V;
}

/**
 * The values of others that a message reports: in the second phase of a gradecast the values heard, in the
 * third the values voted for.
 */
interface Quotes<V> {
  readonly phase: 'heard' | 'vote';
  readonly values: readonly (readonly [NodeId, V])[];
}

/**
 * @typeParam M The protocol's messages.
 * @typeParam V Its values.
 */
export interface Lens<M, V> {
  readonly numbers: Numbers<V>;
  /** The round, or step, to which any message belongs. */
  roundOf(body: M): number;
  /** The sender's claim about its own value; undefined when the message contains no valid one. */
  read(body: M): Claim<V> | undefined;
  /** The same message with another value. */
  write(body: M, value: V): M;
  /** The same message for another round. */
  atRound(body: M, round: number): M;
  /** The same message with arbitrary, possibly invalid content in place of its value; undefined removes the field. */
  raw(body: M, content: unknown): M;
  /** The message that announces a decision for this value, to be sent instead of `body`. */
  halted?(body: M, value: V): M;
  /**
   * The same message in the name of another node. If messages name no origin, the transport identifies the
   * sender.
   */
  inNameOf?(body: M, origin: NodeId): M;
  /**
   * True for the first two phases of a reliable broadcast (INIT, ECHO), in which different values can be
   * sent.
   */
  isInitOrEcho?(body: M): boolean;
  /** The origin of the broadcast, for a message of the last phase of a reliable broadcast (READY). */
  readyOriginOf?(body: M): NodeId | undefined;
  /** The nodes whose values the sender reports to have; undefined for other messages. */
  reported?(body: M): readonly NodeId[] | undefined;
  /** The same report with other nodes. */
  report?(body: M, nodes: readonly NodeId[]): M;
  /**
   * The values of others that a gradecast message reports, and its phase; undefined in the first phase and
   * for other messages.
   */
  quoted?(body: M): Quotes<V> | undefined;
  /** The same gradecast message with other quoted values. */
  quote?(body: M, values: readonly (readonly [NodeId, V])[]): M;
}

/** The optional parts of a lens that an adversary may require. */
export type LensFeature = 'halted' | 'inNameOf' | 'isInitOrEcho' | 'report' | 'quote';
