/**
 * The variants of rumor mongering: who sends, and when a node loses interest.
 *
 * Source: A. Demers et al. 1987, "Epidemic algorithms for replicated database maintenance", 1.4.
 */
import type { GossipOptions } from '../gossip.ts';

/**
 * `push`: nodes that know a rumor send it. `pull`: all nodes request rumors, and get them in reply. `push-pull`:
 * both at once, with the same peer.
 */
export type MongeringMode = 'push' | 'pull' | 'push-pull';

/**
 * When a node stops spreading a rumor. With `counter` it stops after k strikes, with `coin` after each strike
 * with probability 1/k; k is an integer, at least 1. With `feedback`, sending the rumor is a strike if the peer
 * replies that it knew the rumor. Without feedback (blind) every send is a strike. Strikes take effect only
 * after the rumor was sent to all peers of the round.
 *
 * With pull, a counter and feedback, strikes are counted per round, as many peers may ask in one round. A round
 * is one strike if all peers that asked knew the rumor. If any of them did not, the counter is reset (Demers et
 * al., the note to table 3).
 */
export type StopRule =
  | { readonly kind: 'never' }
  /** After hearing the rumor k times, at least 2, from the next round on. The first time counts. */
  | { readonly kind: 'heard'; readonly k: number }
  | { readonly kind: 'counter'; readonly k: number; readonly feedback: boolean }
  | { readonly kind: 'coin'; readonly k: number; readonly feedback: boolean };

export interface MongeringOptions extends GossipOptions {
  readonly mode: MongeringMode;
  /**
   * The length of a round in ms, more than 0. It should be longer than a message and its reply take: later
   * replies count in a later round.
   */
  readonly roundMs: number;
  readonly stop: StopRule;
  /**
   * A node sends a rumor in at most this many rounds, whatever `stop` says. It pulls for this many rounds after
   * its start or the last new rumor. An integer, at least 1.
   */
  readonly roundsMax: number;
}
