/**
 * Asynchronous binary approximate agreement, with inputs 0 and 1. It tolerates Byzantine nodes with optimal resilience
 * (n > 3t) and uses two phases of plain messages per round. See `EchoRound` for how a round halves the spread.
 *
 * A node that has decided or moved on to a later round still participates in earlier rounds to help slower nodes.
 *
 * In addition to the `RoundProcess` events, this process emits `echo` when it echoes a value other than its own, and
 * `echo2` when it sends an ECHO2. The checks use these events to verify the votes that other nodes report. The process
 * stores at most three messages per node for each of `maxRounds` rounds.
 *
 * Source: BinAA, algorithm 1 in Bandarupalli, Bhat, Bagchi, Kate, Liu-Zhang, Reiter, "Delphi: Efficient asynchronous
 * approximate agreement for distributed oracles", DSN 2024 (arXiv 2405.02431). The amplification at t + 1 echoes comes
 * from Mostéfaoui, Moumen, Raynal 2014.
 */
import type { NodeId } from '../../../core/ids.ts';
import type { Json } from '../../../core/json.ts';
import { tryParse, messages, type TypeOf } from '../../../wire/schema.ts';
import type { ReceivedValue } from '../inbox.ts';
import { RoundProcess, type RoundProtocol } from './round-process.ts';
import { valueOfRound } from './value-message.ts';
import type { VoterOptions } from './reliable-broadcast.ts';
import { getOrInsert } from '../../../core/maps.ts';

/** ECHO carries the sender's value or a value with t + 1 echoes. ECHO2 carries a value with n - t echoes. */
const binaryMessage = messages({ echo: valueOfRound, echo2: valueOfRound });
export type BinaryMessage = TypeOf<typeof binaryMessage>;

export const BINARY_PROTOCOL: RoundProtocol<BinaryMessage> = {
  expects: 'a message {kind: echo | echo2, round, value}',
  parse: tryParse(binaryMessage),
  create: (options) => new BinaryProcess(options),
};

class BinaryProcess<V> extends RoundProcess<V, BinaryMessage> {
  /** The state of each round. We never discard old rounds, because slower nodes might still be in them. */
  readonly #rounds = new Map<number, EchoRound<V>>();

  protected override sendValue(): void {
    const own = this.history[this.round];
    if (own !== undefined) this.#sendVotes(this.round, this.#roundState(this.round).start(own));
  }

  protected override receive(from: NodeId, { kind, round, value: json }: BinaryMessage): void {
    const value = this.arithmetic.parse(json);
    if (round > this.plan.maxRounds) {
      this.irregular.beyond += 1;
    } else if (value === undefined || !this.ids.has(from)) {
      this.irregular.malformed += 1;
    } else {
      if (round > this.round) this.countEarly(round);
      if (round < this.round) this.irregular.late += 1;
      const votes = this.#roundState(round).receive(from, { kind, value });
      if (votes === undefined) this.irregular.duplicate += 1;
      else this.#sendVotes(round, votes);
    }
  }

  protected override gather(): readonly ReceivedValue<V>[] | undefined {
    return this.#roundState(this.round).outcome;
  }

  protected override ownFingerprint(): Json {
    return [...this.#rounds].map(([round, echoes]): Json => [round, echoes.fingerprint()]);
  }

  #sendVotes(round: number, votes: readonly EchoVote<V>[]): void {
    for (const { kind, value: voted } of votes) {
      const value = this.arithmetic.toJson(voted);
      const own = this.history[round];
      // Don't emit an event for the echo of the node's own value, because the `round` event already records that value.
      if (kind === 'echo2' || own === undefined || !this.arithmetic.equals(own, voted)) {
        this.emit({ kind, round, value });
      }
      this.sendTo(this.peers, Object.freeze({ kind, round, value }));
    }
  }

  #roundState(round: number): EchoRound<V> {
    return getOrInsert(this.#rounds, round, () => new EchoRound(this.voter));
  }
}

/** An ECHO or ECHO2, which a node sends to all its peers. */
export interface EchoVote<V> {
  readonly kind: 'echo' | 'echo2';
  readonly value: V;
}

/** The most ECHOs that a correct node sends in a round: one for its own value and one for another value. */
const ECHOES_MAX = 2;

/** A value, and the nodes that have sent an ECHO or ECHO2 for it. */
interface Support<V> {
  readonly value: V;
  readonly echo: Set<NodeId>;
  readonly echo2: Set<NodeId>;
}

/**
 * One node's state for one round of binary approximate agreement. The node echoes its own value, and any other value
 * that t + 1 nodes have echoed. It sends an ECHO2 for the first value that n - t nodes have echoed. The round ends with
 * v once n - t nodes have sent an ECHO2 for v, or with v and w once n - t nodes have echoed each of them. The next
 * value is v, or the midpoint of v and w. The node keeps participating after its round ends, to help slower nodes.
 *
 * Suppose that n > 3t and that every correct node starts with either a or b (possibly all with the same value).
 * - No other value matters. Before the first correct node could echo another value, t + 1 nodes would have to echo it,
 *   but only t nodes are Byzantine. So a correct node sends at most two ECHOs, and only a and b can get n - t of them.
 * - Two correct nodes can't end with different single values. Any two quorums of n - t nodes share at least n - 2t > t
 *   nodes, so they share a correct node, and a correct node sends only one ECHO2. So if some node ends with a, the
 *   others end with a or (a + b) / 2. That leaves two values at half the distance, so the factor is 1/2. Starting from
 *   0 and 1, the values in round r are two adjacent multiples of 2^-r.
 * - The round terminates. At least t + 1 of the 2t + 1 or more correct nodes hold the same value, so every correct node
 *   echoes that value and sends an ECHO2 for some value. If those ECHO2s all match, the round ends. Otherwise, a and b
 *   each have n - t ECHOs at some node, and n - 2t > t of those ECHOs came from correct nodes. So every correct node
 *   echoes both values, and the round ends with both values.
 *
 * The factor is 1/2 even without Byzantine nodes, because a round can still end with either one value or two.
 */
export class EchoRound<V> {
  readonly #self: NodeId;
  readonly #quorum: number;
  readonly #amplifyThreshold: number;
  readonly #key: (value: V) => string;
  /** Votes, keyed by value. `receive` accepts at most three votes from each sender (two ECHOs and one ECHO2). */
  readonly #support = new Map<string, Support<V>>();
  #started = false;
  #sentEcho2 = false;

  constructor({ self, n, t, key }: VoterOptions<V>) {
    this.#self = self;
    this.#quorum = n - t;
    this.#amplifyThreshold = t + 1;
    this.#key = key;
  }

  /** Returns an independent copy of this round's state. */
  copy(): EchoRound<V> {
    const t = this.#amplifyThreshold - 1;
    const other = new EchoRound<V>({ self: this.#self, n: this.#quorum + t, t, key: this.#key });
    for (const [key, { value, echo, echo2 }] of this.#support) {
      other.#support.set(key, { value, echo: new Set(echo), echo2: new Set(echo2) });
    }
    other.#started = this.#started;
    other.#sentEcho2 = this.#sentEcho2;
    return other;
  }

  start(own: V): readonly EchoVote<V>[] {
    this.#started = true;
    this.#supportOf(own).echo.add(this.#self);
    return [{ kind: 'echo', value: own }, ...this.#castDueVotes()];
  }

  /**
   * Processes a peer's vote and returns the votes that this node casts in response. Votes that arrive before this node
   * starts the round are buffered.
   * @returns undefined if the vote is a duplicate or the sender has reached its limit for this kind of vote.
   */
  receive(from: NodeId, { kind, value }: EchoVote<V>): readonly EchoVote<V>[] | undefined {
    const limit = kind === 'echo' ? ECHOES_MAX : 1;
    let sentCount = 0;
    for (const support of this.#support.values()) if (support[kind].has(from)) sentCount += 1;
    if (sentCount >= limit || this.#support.get(this.#key(value))?.[kind].has(from) === true) {
      return undefined;
    }
    this.#supportOf(value)[kind].add(from);
    return this.#started ? this.#castDueVotes() : [];
  }

  /**
   * The values that the round ended with, paired with the nodes that voted for them. Undefined until the round ends.
   * The votes are ECHO2s if there's one value, and ECHOs if there are two.
   */
  get outcome(): readonly ReceivedValue<V>[] | undefined {
    const all = [...this.#support.values()];
    const single = all.find(({ echo2 }) => echo2.size >= this.#quorum);
    if (single !== undefined) return supportersOf(single.value, single.echo2);
    const [first, second] = all.filter(({ echo }) => echo.size >= this.#quorum);
    if (first === undefined || second === undefined) return undefined;
    return [...supportersOf(first.value, first.echo), ...supportersOf(second.value, second.echo)];
  }

  fingerprint(): Json {
    return [
      this.#started,
      this.#sentEcho2,
      [...this.#support].map(([key, { echo, echo2 }]): Json => [key, [...echo], [...echo2]]),
    ];
  }

  /** Casts and returns any new votes that the current tallies call for. The tallies include this node's own votes. */
  #castDueVotes(): readonly EchoVote<V>[] {
    const votes: EchoVote<V>[] = [];
    for (const support of this.#support.values()) {
      const { value, echo, echo2 } = support;
      if (echo.size >= this.#amplifyThreshold && !echo.has(this.#self)) {
        echo.add(this.#self);
        votes.push({ kind: 'echo', value });
      }
      if (echo.size >= this.#quorum && !this.#sentEcho2) {
        this.#sentEcho2 = true;
        echo2.add(this.#self);
        votes.push({ kind: 'echo2', value });
      }
    }
    return votes;
  }

  #supportOf(value: V): Support<V> {
    const key = this.#key(value);
    return getOrInsert(this.#support, key, () => ({ value, echo: new Set(), echo2: new Set() }));
  }
}

function supportersOf<V>(value: V, ids: ReadonlySet<NodeId>): readonly ReceivedValue<V>[] {
  return [...ids].map((id): ReceivedValue<V> => [id, value]);
}
