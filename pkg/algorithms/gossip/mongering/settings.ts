/**
 * Rumor mongering variants, which differ in who initiates contact and when a node stops spreading a rumor.
 *
 * Source: A. Demers et al. 1987, "Epidemic algorithms for replicated database maintenance", 1.4.
 */
import type { GossipOptions } from '../gossip.ts';

/**
 * With `push`, informed nodes send the rumor. With `pull`, all nodes request rumors from their peers. With `push-pull`,
 * a node does both with the same peer.
 *
 * Pushing is fast while few nodes know a rumor, and pulling is fast once most of them do.
 */
export type MongeringMode = 'push' | 'pull' | 'push-pull';

/**
 * Determines when a node stops spreading a rumor, by counting sends as "strikes". With `feedback`, a send is a strike
 * only if the peer replies that it already knew the rumor. Without feedback (the blind variant), every send is a
 * strike. With `counter`, the node stops after k strikes. With `coin`, it stops with probability 1/k after each strike.
 * k is a positive integer. Strikes only take effect after the rumor has been sent to all of the round's peers.
 *
 * With pull, a counter, and feedback, strikes are counted per round, because many peers can pull in one round. A round
 * counts as one strike if every peer that pulled already knew the rumor. Otherwise, the counter is reset (Demers et
 * al., note to table 3). `reset` applies that rule in every mode, and a peer then counts as having known the rumor only if
 * it knew before the round. That reproduces their table 1.
 *
 * The default is `never`, which sends more copies but misses fewer nodes. With `{counter: 2}` in `examples/gossip.yaml`
 * (simulated with seed 7), only 26% of the rumors reach every node with push, 94% with pull, and 78% with push-pull.
 * They cost 3.1, 4.6, and 3.8 copies per delivery, and reach their last node after a median of 683, 609, and 410 ms.
 */
export type StopRule =
  | { readonly kind: 'never' }
  /** Stops one round after the node has received the rumor k times in total. k must be at least 2. */
  | { readonly kind: 'heard'; readonly k: number }
  | {
      readonly kind: 'counter';
      readonly k: number;
      readonly feedback: boolean;
      readonly reset?: true;
    }
  | { readonly kind: 'coin'; readonly k: number; readonly feedback: boolean };

export interface MongeringOptions extends GossipOptions {
  readonly mode: MongeringMode;
  /**
   * The round length in ms, which must be positive. It should exceed the round-trip time, because late replies count
   * toward a later round.
   */
  readonly roundMs: number;
  readonly stop: StopRule;
  /**
   * The maximum number of rounds in which a node sends a rumor, regardless of `stop`. A node also pulls for this many
   * rounds after it starts or gets a new rumor. Must be a positive integer.
   */
  readonly roundsMax: number;
}

/** Whether nodes gossip in rounds in this mode. */
export function isRoundBased(mode: string | object): mode is MongeringMode {
  return mode === 'push' || mode === 'pull' || mode === 'push-pull';
}
