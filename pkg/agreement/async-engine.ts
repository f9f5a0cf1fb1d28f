/**
 * Asynchronous rounds: a round is complete with the first n - f values, including the node's own. Timers are
 * used only if the network may lose messages (`plan.resendMs`): a node that makes no progress then requests the
 * missing values again, which turns a fair-lossy link into a reliable one.
 */
import { compareNodeIds, type Millis } from '../core/ids.ts';
import type { Json } from '../core/json.ts';
import type { ReceivedValue } from './inbox.ts';
import { quorumOf } from './rules.ts';
import { ValueEngine } from './value-engine.ts';

const RESEND_TIMER = 'resend';

export class AsyncEngine<V> extends ValueEngine<V> {
  protected override gather(own: V): readonly ReceivedValue<V>[] | undefined {
    const others = quorumOf(this.setting) - 1;
    if (this.inbox.size < others) return undefined;
    return [[this.self, own], ...this.inbox.take(others)];
  }

  protected override startTimer(): void {
    this.#armResend();
  }

  protected override onTimer(timer: string, _now: Millis): void {
    if (timer !== RESEND_TIMER) return;
    for (const peer of this.peers) if (!this.inbox.has(peer)) this.requestValue(peer);
    this.#armResend();
  }

  protected override clearTimers(): void {
    if (this.plan.resendMs !== undefined)
      this.addEffect({ kind: 'clearTimer', timer: RESEND_TIMER });
  }

  /** A round uses the first n - f - 1 values from peers, in any order, and ignores later values. */
  protected override inboxFingerprint(): Json {
    const others = quorumOf(this.setting) - 1;
    return this.inbox
      .pending(others)
      .map(([round, heard]) => [
        round,
        this.valuesToJson(heard.toSorted(([a], [b]) => compareNodeIds(a, b))),
      ]);
  }

  #armResend(): void {
    const afterMs = this.plan.resendMs;
    if (afterMs !== undefined) this.addEffect({ kind: 'setTimer', timer: RESEND_TIMER, afterMs });
  }
}
