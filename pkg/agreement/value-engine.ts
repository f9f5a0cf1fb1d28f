/**
 * The algorithms in which each node simply sends its value to all: those of Dolev, Lynch, Pinter, Stark, Weihl
 * 1986 and their relatives. `ValueEngine` exchanges the values; `SyncEngine` and `AsyncEngine` decide when a
 * round is complete.
 *
 * A node that halts by its own estimate announces that once. Its value is frozen from then on, and receivers use
 * it in place of the messages that the node no longer sends.
 */
import type { Millis, NodeId } from '../core/ids.ts';
import type { Json, JsonObject } from '../core/json.ts';
import { Inbox, type ReceivedValue } from './inbox.ts';
import { RoundEngine, type EngineOptions } from './round-engine.ts';
import type { ValueMessage } from './value-message.ts';

export abstract class ValueEngine<V> extends RoundEngine<V, ValueMessage> {
  protected readonly inbox: Inbox<V>;
  readonly #senderSet: ReadonlySet<NodeId>;
  /** Frozen values of nodes that have decided, with the round from which they are valid. */
  readonly #halted = new Map<NodeId, { readonly round: number; readonly value: V }>();

  constructor(options: EngineOptions<V>) {
    super(options);
    this.inbox = new Inbox<V>(options.plan.maxRounds);
    this.#senderSet = new Set(this.senders);
  }

  /** Called once the value of the current round has been sent. */
  protected abstract startTimer(now: Millis): void;
  /** The parts of the inbox and of the timing model that affect future behaviour. */
  protected abstract inboxFingerprint(): Json;

  protected override onRoundStart(): void {
    this.inbox.open(this.round);
    for (const [from, halted] of this.#halted) {
      if (halted.round <= this.round) this.inbox.recordFrozen(from, halted.value);
    }
  }

  protected override sendValue(now: Millis): void {
    this.#send(this.peers, 'value', this.round);
    this.startTimer(now);
  }

  /** Asks the peers to repeat what they sent to this node's previous process. */
  protected override onResume(now: Millis): void {
    this.#send(this.peers, 'again', this.round);
    this.startTimer(now);
  }

  protected override onHalt(): void {
    if (this.plan.stop === 'local') this.#send(this.peers, 'halted', this.round);
  }

  protected override receive(from: NodeId, message: ValueMessage): void {
    const value = this.arithmetic.parse(message.value);
    const isSender = this.#senderSet.has(from);
    if (value === undefined || !isSender) {
      this.inbox.counters.malformed += 1;
    } else if (message.kind === 'halted') {
      if (!this.#halted.has(from)) this.#halted.set(from, { round: message.round, value });
      if (message.round <= this.round) this.inbox.recordFrozen(from, value);
    } else {
      this.inbox.record(message.round, from, value);
    }
    if (message.kind === 'again' && isSender) this.#resendValue(from, message.round);
  }

  protected override counters(): JsonObject {
    return { ...this.inbox.counters };
  }

  protected override engineFingerprint(): Json {
    const { toJson } = this.arithmetic;
    return {
      halted: this.hasDecided
        ? []
        : [...this.#halted].map(([id, { round, value }]) => [id, round, toJson(value)]),
      expectations: this.acceptsValues ? this.inboxFingerprint() : null,
    };
  }

  /** Received values as plain data, for a fingerprint. */
  protected valuesToJson(heard: readonly ReceivedValue<V>[]): Json {
    return heard.map(([from, value]) => [from, this.arithmetic.toJson(value)]);
  }

  /** Resends the current value to one peer, and requests that peer's value. */
  protected requestValue(to: NodeId): void {
    this.#send([to], 'again', this.round);
  }

  /** Replies to a peer that lacks this node's value of `round`, if the node has reached that round. */
  #resendValue(to: NodeId, round: number): void {
    if (this.hasDecided && this.plan.stop === 'local' && round >= this.round) {
      this.#send([to], 'halted', this.round);
    } else if (round <= this.round) {
      this.#send([to], 'value', round);
    }
  }

  #send(peers: readonly NodeId[], kind: ValueMessage['kind'], round: number): void {
    const value = this.history[round];
    if (value === undefined) return;
    this.sendTo(peers, Object.freeze({ kind, round, value: this.arithmetic.toJson(value) }));
  }
}
