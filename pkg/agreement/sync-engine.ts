/**
 * Synchronous rounds: round r ends when all expected values have arrived, and at the latest at
 * `start + (r + 1) * roundMs`.
 *
 * The deadlines are absolute, so that a node that had to wait for a silent peer is still in time for nodes that
 * did not have to wait. Every correct node begins round r by `start + r * roundMs`. So its value arrives before
 * the deadline of the others if `roundMs` covers the longest delay plus the skew of the starts.
 *
 * In a synchronous model silence proves a fault, so a node never waits again for a peer that missed a deadline
 * (but uses the values that the peer still sends in time). If the network may lose messages, silence proves
 * nothing, and nodes wait for all others in every round.
 *
 * If nodes may lie, a missing value is replaced by the node's own (Dolev et al. 1986: "default"). So the rule
 * always gets one value per sender, plus the node's own.
 *
 * On an incomplete graph a node sends only to its out-neighbours, and waits only for its in-neighbours.
 */
import { millis, type Millis, type NodeId } from '../core/ids.ts';
import type { Json } from '../core/json.ts';
import { ALGORITHMS } from './algorithms/registry.ts';
import type { ReceivedValue } from './inbox.ts';
import { ValueEngine } from './value-engine.ts';

const DEADLINE_TIMER = 'deadline';

export class SyncEngine<V> extends ValueEngine<V> {
  readonly #silent = new Set<NodeId>();
  #startedAt: Millis | undefined;
  #deadlinePassed = false;

  protected override startTimer(now: Millis): void {
    this.#startedAt ??= now;
    this.#deadlinePassed = false;
    const deadline = this.#startedAt + (this.round + 1) * this.plan.roundMs;
    const afterMs = millis(Math.max(0, deadline - now));
    this.addEffect({ kind: 'setTimer', timer: DEADLINE_TIMER, afterMs });
  }

  protected override gather(own: V): readonly ReceivedValue<V>[] | undefined {
    const complete = this.senders.every((peer) => this.inbox.has(peer) || this.#silent.has(peer));
    if (!complete && !this.#deadlinePassed) return undefined;
    const heard: ReceivedValue<V>[] = [[this.self, own], ...this.inbox.take(this.senders.length)];
    if (ALGORITHMS[this.plan.model].missing !== 'own') return heard;
    const missing = this.senders.length + 1 - heard.length;
    return [...heard, ...Array.from({ length: missing }, (): ReceivedValue<V> => [this.self, own])];
  }

  protected override onTimer(timer: string, _now: Millis): void {
    if (timer !== DEADLINE_TIMER) return;
    this.#deadlinePassed = true;
    const from = this.senders.filter((peer) => !this.inbox.has(peer) && !this.#silent.has(peer));
    if (from.length === 0) return;
    this.addEffect({ kind: 'emit', fact: { kind: 'missing', round: this.round, from } });
    if (this.plan.resendMs === undefined) for (const peer of from) this.#silent.add(peer);
  }

  protected override clearTimers(): void {
    this.addEffect({ kind: 'clearTimer', timer: DEADLINE_TIMER });
  }

  protected override inboxFingerprint(): Json {
    return {
      inbox: this.inbox
        .pending(this.senders.length)
        .map(([round, heard]) => [round, this.valuesToJson(heard)]),
      silent: [...this.#silent],
      startedAt: this.#startedAt ?? null,
      over: this.#deadlinePassed,
    };
  }
}
