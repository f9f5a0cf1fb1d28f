/** The types for a custom attacker, which chooses what a Byzantine node sends. */

export interface AttackContext<Settings = unknown> {
  /** The round, counting from 0. */
  readonly round: number;
  readonly self: string;
  /** The receiver. It's absent if the strategy is `symmetric`. */
  readonly to?: string;
  /** What the node would send if it were honest. */
  readonly value: number;
  /**
   * The latest value from each honest node that it has heard from, in ascending order. It can be empty. On a graph, it
   * has only this round's neighbors, so add one-way edges to the attacker if it should know more.
   */
  readonly heard: readonly number[];
  /** The same values, by sender. */
  readonly heardFrom: Readonly<Record<string, number>>;
  /** For each node, the nodes that it hears from in this round. */
  readonly graph: Readonly<Record<string, readonly string[]>>;
  readonly n: number;
  readonly f: number;
  /** The value of `faults.liars.strategy.settings`. */
  readonly settings: Settings;
}

/** Returns the value to send, or null to send nothing. `Math.random()` follows the run's seed. */
export type Attacker<Settings = unknown> = (context: AttackContext<Settings>) => number | null;
