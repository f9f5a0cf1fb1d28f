/**
 * Binary approximate agreement: inputs 0 and 1, asynchronous, with liars at the optimal n > 3t, and two phases
 * of plain messages per round. `EchoRound` describes a round, and why it halves the distance.
 *
 * A node that is in a later round, or has decided, still takes part in the rounds of slower nodes.
 *
 * The engine reports two facts besides those of `RoundEngine`, so that what other nodes claim to have received
 * can be checked: `echo` when the node sends ECHO of a value that is not its own, and `echo2`. Bounded: for each
 * of `maxRounds` rounds, at most three messages of each node are stored.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Json, JsonObject } from '../../core/json.ts';
import type { Heard, InboxCounters } from '../inbox.ts';
import { RoundEngine, type EngineOptions } from '../round-engine.ts';
import { EchoRound, type EchoVote } from './echo-round.ts';
import type { BinaryMessage } from './message.ts';

export class BinaryEngine<V> extends RoundEngine<V, BinaryMessage> {
  readonly #ids: ReadonlySet<NodeId>;
  /** Rounds are never dropped, as slower nodes may still be in them. */
  readonly #rounds = new Map<number, EchoRound<V>>();
  readonly #counters: InboxCounters = { late: 0, early: 0, duplicate: 0, beyond: 0, malformed: 0 };

  constructor(options: EngineOptions<V>) {
    super(options);
    this.#ids = new Set(options.plan.ids);
  }

  protected override onRoundStart(): void {
    // Nothing is dropped, as others may still be in earlier rounds.
  }

  protected override sendValue(): void {
    const own = this.history[this.round];
    if (own !== undefined) this.#sendVotes(this.round, this.#roundState(this.round).start(own));
  }

  protected override receive(from: NodeId, { kind, round, value: json }: BinaryMessage): void {
    const value = this.arithmetic.parse(json);
    if (round > this.plan.maxRounds) {
      this.#counters.beyond += 1;
    } else if (value === undefined || !this.#ids.has(from)) {
      this.#counters.malformed += 1;
    } else {
      if (round > this.round) this.#counters.early += 1;
      if (round < this.round) this.#counters.late += 1;
      const votes = this.#roundState(round).receive(from, { kind, value });
      if (votes === undefined) this.#counters.duplicate += 1;
      else this.#sendVotes(round, votes);
    }
  }

  protected override gather(): readonly Heard<V>[] | undefined {
    return this.#roundState(this.round).outcome;
  }

  protected override onTimer(): void {
    // There are no timers.
  }

  protected override clearTimers(): void {
    // There is nothing to clear.
  }

  protected override counters(): JsonObject {
    return { ...this.#counters };
  }

  protected override prospects(): Json {
    return [...this.#rounds].map(([round, echoes]): Json => [round, echoes.fingerprint()]);
  }

  #sendVotes(round: number, votes: readonly EchoVote<V>[]): void {
    for (const { kind, value: voted } of votes) {
      const value = this.arithmetic.toJson(voted);
      const own = this.history[round];
      // The fact `round` already contains the node's own value.
      if (kind === 'echo2' || own === undefined || !this.arithmetic.equals(own, voted)) {
        this.addEffect({ kind: 'emit', fact: { kind, round, value } });
      }
      this.sendTo(this.peers, Object.freeze({ kind, round, value }));
    }
  }

  #roundState(round: number): EchoRound<V> {
    let echoes = this.#rounds.get(round);
    if (echoes === undefined) {
      const { toJson } = this.arithmetic;
      const { n, f } = this.setting;
      const key = (value: V): string => String(toJson(value));
      echoes = new EchoRound<V>({ self: this.self, n, t: f, key });
      this.#rounds.set(round, echoes);
    }
    return echoes;
  }
}
