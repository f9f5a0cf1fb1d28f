/**
 * Binary approximate agreement: inputs 0 and 1, asynchronous, with liars at the optimal n > 3t, and two phases
 * of plain messages per round. `EchoRound` describes a round, and why it halves the distance.
 *
 * A node that is in a later round, or has decided, still takes part in the rounds of slower nodes.
 *
 * The process reports two facts besides those of `RoundProcess`, so that what other nodes claim to have received
 * can be checked: `echo` when the node sends ECHO of a value that is not its own, and `echo2`. Bounded: for each
 * of `maxRounds` rounds, at most three messages of each node are stored.
 *
 * Source: BinAA of Bandarupalli, Bhat, Bagchi, Kate, Liu-Zhang, Reiter, "Delphi: Efficient asynchronous
 * approximate agreement for distributed oracles", DSN 2024 (arXiv 2405.02431), algorithm 1. The amplification at
 * t + 1 is that of Mostéfaoui, Moumen, Raynal 2014.
 */
import type { NodeId } from '../../../core/ids.ts';
import type { Json } from '../../../core/json.ts';
import { tryParse, messages, type TypeOf } from '../../../wire/schema.ts';
import type { ReceivedValue } from '../inbox.ts';
import { RoundProcess, type RoundProtocol } from './round-process.ts';
import { valueOfRound } from './value-message.ts';
import type { VoterOptions } from './reliable-broadcast.ts';
import { getOrInsert } from '../../../core/maps.ts';

/** ECHO: the sender's value in `round`, or one that t + 1 nodes have echoed. ECHO2: n - t nodes have echoed it. */
const binaryMessage = messages({ echo: valueOfRound, echo2: valueOfRound });
export type BinaryMessage = TypeOf<typeof binaryMessage>;

export const BINARY_PROTOCOL: RoundProtocol<BinaryMessage> = {
  expects: 'a message {kind: echo | echo2, round, value}',
  parse: tryParse(binaryMessage),
  create: (options) => new BinaryProcess(options),
};

class BinaryProcess<V> extends RoundProcess<V, BinaryMessage> {
  /** Rounds are never dropped, as slower nodes may still be in them. */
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
      if (round > this.round) this.irregular.early += 1;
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
      // The fact `round` already contains the node's own value.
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

/** A correct node sends ECHO of its own value, and of one other. */
const ECHOES_MAX = 2;

/** The nodes that support a value. */
interface Support<V> {
  readonly value: V;
  readonly echo: Set<NodeId>;
  readonly echo2: Set<NodeId>;
}

/**
 * One round of binary approximate agreement, at one node. The node sends ECHO of its own value, and of any other
 * value once t + 1 nodes have sent ECHO of it. It sends ECHO2 of the first value with ECHO from n - t nodes. The
 * round ends with v when n - t nodes have sent ECHO2 of v, or with v and w when n - t nodes have sent ECHO of
 * each. The next value is v, or halfway between the two. After the round has ended at a node, the node still
 * takes part in it for the sake of slower nodes.
 *
 * With n > 3t, and correct nodes that begin with one of two values a and b (or all with the same one):
 * - No other value counts. The first correct node to send ECHO of another value would need t + 1 nodes that did
 *   so before, and there are only t liars. So a correct node sends ECHO at most twice, and only a and b can
 *   reach n - t.
 * - No two correct nodes end with different single values. Two quorums of n - t nodes have at least n - 2t > t
 *   nodes in common, so at least one correct one, and a correct node sends ECHO2 only once. So if some node ends
 *   with a, the others end with a or (a + b) / 2. Again two values are left, at half the distance: the factor is
 *   1/2. Starting from 0 and 1, the values of round r are two neighbouring multiples of 2^-r.
 * - The round ends. At least t + 1 of the 2t + 1 or more correct nodes hold the same value, so all correct nodes
 *   send ECHO of it, and all send ECHO2 of some value. If all send ECHO2 of the same value, that ends the round.
 *   If not, each of a and b has ECHO from n - t nodes at some node, and n - 2t > t of them are correct. So all
 *   correct nodes send ECHO of both, and the round ends with both.
 *
 * Without liars the factor is 1/2 as well, as a quorum of n can be reached in either of the two ways.
 */
export class EchoRound<V> {
  readonly #self: NodeId;
  readonly #quorum: number;
  readonly #amplifyThreshold: number;
  readonly #key: (value: V) => string;
  /** By value. At most three entries per sender: see `receive`. */
  readonly #support = new Map<string, Support<V>>();
  #started = false;
  #sentEcho2 = false;

  constructor({ self, n, t, key }: VoterOptions<V>) {
    this.#self = self;
    this.#quorum = n - t;
    this.#amplifyThreshold = t + 1;
    this.#key = key;
  }

  /** An independent round with the same state. */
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

  /** Begins the round at this node, with its own value. */
  start(own: V): readonly EchoVote<V>[] {
    this.#started = true;
    this.#supportOf(own).echo.add(this.#self);
    return [{ kind: 'echo', value: own }, ...this.#castDueVotes()];
  }

  /**
   * Processes a peer's vote, and returns the votes that this node casts in response. Messages that arrive before
   * the round begins here are stored.
   * @returns undefined for a duplicate, or when the sender has used up its votes of this kind.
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
   * The result of the round, each value with the nodes that support it; undefined while the round is not over.
   * With one value these nodes have sent ECHO2 of it, with two values ECHO.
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

  /** Casts and returns all votes that follow from the votes so far, including this node's own. */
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
