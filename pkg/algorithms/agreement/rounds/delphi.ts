/**
 * Delphi is an asynchronous approximate agreement algorithm that tolerates Byzantine nodes (n > 3t) using only two
 * phases of plain messages per round. The tradeoff is that outputs can leave the inputs' range by about its width.
 * `DelphiGrid` converts between values and checkpoint weights, and `BundleRound` runs agreement on the weights.
 *
 * A node's value in each round is the output computed from that round's weights. In addition to the `RoundProcess`
 * events, this process emits `weights`, which records the weights at the start of each round. The `heard` list in a
 * `round` event contains only the node's own output.
 */
import type { NodeId } from '../../../core/ids.ts';
import type { Json } from '../../../core/json.ts';
import {
  tryParse,
  list,
  messages,
  optional,
  pair,
  that,
  type TypeOf,
  asInteger,
} from '../../../wire/schema.ts';
import type { ReceivedValue } from '../inbox.ts';
import { nearestValue, rational } from '../arithmetic.ts';
import { toText, type Rational, ZERO } from '../../../core/rational.ts';
import { RoundProcess, type RoundProtocol } from './round-process.ts';
import { DelphiGrid, isCheckpoint, type Checkpoint, type Weights } from './delphi-grid.ts';
import { EchoRound, type EchoVote } from './binary.ts';
import { aValue } from './value-message.ts';
import type { VoterOptions } from './reliable-broadcast.ts';
import { getOrInsert } from '../../../core/maps.ts';

/** The limit on checkpoints per message. It's higher than any honest node needs. */
const CHECKPOINTS_MAX = 100_000;

const aCheckpoint = that(isCheckpoint, 'a checkpoint');

/** A batch of ECHO or ECHO2 votes for many checkpoints. */
const bundleFields = {
  round: asInteger,
  /** The checkpoints, each with the weight that the sender votes for. */
  values: list(pair(aCheckpoint, aValue), CHECKPOINTS_MAX),
  /** If present, the message also votes for weight 0 on every checkpoint that isn't in this list. */
  restBut: optional(list(aCheckpoint, CHECKPOINTS_MAX)),
};

const delphiMessage = messages({ echo: bundleFields, echo2: bundleFields });
export type DelphiMessage = TypeOf<typeof delphiMessage>;

export const DELPHI_PROTOCOL: RoundProtocol<DelphiMessage> = {
  expects:
    'a message {kind: echo | echo2, round, values: [[checkpoint, weight], ...], restBut?: [checkpoint, ...]}',
  parse: tryParse(delphiMessage),
  create: (options) => new DelphiProcess(options),
};

class DelphiProcess<V> extends RoundProcess<V, DelphiMessage> {
  readonly #grid = new DelphiGrid(this.plan.delphi ?? { rho0: 1, delta: 1 });
  readonly #rounds = new Map<number, BundleRound>();
  #weights: Weights = new Map();

  protected override onRoundStart(): void {
    const [input] = this.history;
    if (this.round === 0 && input !== undefined) {
      this.#weights = this.#grid.weightsOf(this.arithmetic.toExact(input));
    }
  }

  protected override sendValue(): void {
    this.#sendBundles(this.round, this.#roundState(this.round).start(this.#weights));
  }

  protected override receive(from: NodeId, { kind, round, values, restBut }: DelphiMessage): void {
    const exact: (readonly [Checkpoint, Rational])[] = [];
    for (const [checkpoint, json] of values) {
      const value = rational.parse(json);
      if (value !== undefined) exact.push([checkpoint, value]);
    }
    if (round > this.plan.maxRounds) {
      this.irregular.beyond += 1;
    } else if (exact.length < values.length || !this.ids.has(from)) {
      this.irregular.malformed += 1;
    } else {
      if (round > this.round) this.countEarly(round);
      if (round < this.round) this.irregular.late += 1;
      const bundle = { kind, values: exact, ...(restBut === undefined ? {} : { restBut }) };
      const votes = this.#roundState(round).receive(from, bundle);
      if (votes === undefined) this.irregular.malformed += 1;
      else this.#sendBundles(round, votes);
    }
  }

  protected override gather(own: V): readonly ReceivedValue<V>[] | undefined {
    const weights = this.#roundState(this.round).outcome;
    if (weights === undefined) return undefined;
    this.#weights = weights;
    const listed = [...weights].map(
      ([checkpoint, weight]) => [checkpoint, toText(weight)] as const,
    );
    this.emit({ kind: 'weights', round: this.round + 1, weights: listed });
    const output = this.#grid.output(weights);
    return [[this.self, output === undefined ? own : nearestValue(this.arithmetic, output)]];
  }

  protected override ownFingerprint(): Json {
    return [...this.#rounds].map(([round, state]): Json => [round, state.fingerprint()]);
  }

  #sendBundles(round: number, bundles: readonly Bundle[]): void {
    for (const { kind, values, restBut } of bundles) {
      const listed = values.map(([checkpoint, weight]) => [checkpoint, toText(weight)] as const);
      const rest = restBut === undefined ? {} : { restBut };
      this.sendTo(this.peers, Object.freeze({ kind, round, values: listed, ...rest }));
    }
  }

  #roundState(round: number): BundleRound {
    return getOrInsert(this.#rounds, round, () => {
      const { n, f } = this.setting;
      return new BundleRound({ self: this.self, n, t: f, supported: this.#grid.supported });
    });
  }
}

/** A batch of votes of one kind for many checkpoints. This is a `DelphiMessage` with its weights parsed. */
export interface Bundle {
  readonly kind: 'echo' | 'echo2';
  readonly values: readonly (readonly [Checkpoint, Rational])[];
  readonly restBut?: readonly Checkpoint[];
}

type Votes = readonly EchoVote<Rational>[];

/**
 * Runs one round of binary agreement on the weights of all checkpoints in parallel. There are infinitely many
 * checkpoints, but almost all of them have weight 0 at every node, so those checkpoints share a single state (`#rest`).
 * The first time a node mentions a checkpoint, the checkpoint gets its own copy of the shared state, because every
 * earlier message about the shared state also applied to that checkpoint. Each checkpoint therefore goes through
 * exactly the steps of an `EchoRound`, and has the same guarantees as if it had its own messages.
 *
 * One message carries ECHO or ECHO2 votes for many checkpoints. Messages can be reordered, so a vote on the shared
 * state explicitly lists the checkpoints that it excludes.
 *
 * Memory use is bounded. An honest node only echoes checkpoints that some honest node supports, and apart from the
 * shared state, it only sends an ECHO2 for checkpoints that appeared in an ECHO. If a node mentions more checkpoints
 * than an honest node could, we ignore the message.
 */
export class BundleRound {
  readonly #rest: EchoRound<Rational>;
  readonly #named = new Map<Checkpoint, EchoRound<Rational>>();
  readonly #mentionsMax: Readonly<Record<Bundle['kind'], number>>;
  /** The checkpoints that each node has mentioned, by message kind. */
  readonly #mentionsBySender = {
    echo: new Map<NodeId, Set<Checkpoint>>(),
    echo2: new Map<NodeId, Set<Checkpoint>>(),
  };

  /** @param supported The number of checkpoints to which an honest node initially gives weight 1. */
  constructor({
    self,
    n,
    t,
    supported,
  }: Omit<VoterOptions<Rational>, 'key'> & { readonly supported: number }) {
    this.#rest = new EchoRound<Rational>({ self, n, t, key: toText });
    this.#mentionsMax = { echo: n * supported, echo2: n * n * supported };
  }

  /** Starts the round with this node's own weights. */
  start(weights: Weights): readonly Bundle[] {
    for (const checkpoint of weights.keys()) this.#stateOf(checkpoint);
    const rest = this.#rest.start(ZERO);
    const votes = new Map<Checkpoint, Votes>();
    for (const [checkpoint, state] of this.#named) {
      votes.set(checkpoint, state.start(weights.get(checkpoint) ?? ZERO));
    }
    return this.#bundleVotes(rest, votes);
  }

  /** Returns the votes to send in response, or undefined if the sender has mentioned too many checkpoints. */
  receive(from: NodeId, { kind, values, restBut }: Bundle): readonly Bundle[] | undefined {
    const names = getOrInsert(this.#mentionsBySender[kind], from, () => new Set());
    const mentioned = [...values.map(([checkpoint]) => checkpoint), ...(restBut ?? [])];
    const fresh = new Set(mentioned.filter((checkpoint) => !names.has(checkpoint)));
    if (names.size + fresh.size > this.#mentionsMax[kind]) return undefined;
    for (const checkpoint of mentioned) {
      names.add(checkpoint);
      this.#stateOf(checkpoint);
    }
    const votes = new Map<Checkpoint, Votes>();
    const receiveVote = (state: EchoRound<Rational>, value: Rational): Votes =>
      state.receive(from, { kind, value }) ?? [];
    let rest: Votes = [];
    if (restBut !== undefined) {
      const excepted = new Set(restBut);
      rest = receiveVote(this.#rest, ZERO);
      for (const [checkpoint, state] of this.#named) {
        if (!excepted.has(checkpoint)) votes.set(checkpoint, receiveVote(state, ZERO));
      }
    }
    for (const [checkpoint, value] of values) {
      const more = receiveVote(this.#stateOf(checkpoint), value);
      votes.set(checkpoint, [...(votes.get(checkpoint) ?? []), ...more]);
    }
    return this.#bundleVotes(rest, votes);
  }

  /** The weights at the end of the round, or undefined if any checkpoint is still undecided. */
  get outcome(): Weights | undefined {
    if (this.#rest.outcome === undefined) return undefined;
    const weights = new Map<Checkpoint, Rational>();
    for (const [checkpoint, state] of this.#named) {
      const outcome = state.outcome;
      const [first] = outcome ?? [];
      const last = outcome?.at(-1);
      if (first === undefined || last === undefined) return undefined;
      const weight = rational.midpoint(first[1], last[1]);
      if (weight.n !== 0n) weights.set(checkpoint, weight);
    }
    return weights;
  }

  fingerprint(): Json {
    return [
      this.#rest.fingerprint(),
      [...this.#named].map(([checkpoint, state]): Json => [checkpoint, state.fingerprint()]),
    ];
  }

  #stateOf(checkpoint: Checkpoint): EchoRound<Rational> {
    return getOrInsert(this.#named, checkpoint, () => this.#rest.copy());
  }

  /** Combines the shared state's votes with the per-checkpoint votes. Returns at most one message of each kind. */
  #bundleVotes(rest: Votes, votes: ReadonlyMap<Checkpoint, Votes>): readonly Bundle[] {
    return (['echo', 'echo2'] as const).flatMap((kind): readonly Bundle[] => {
      const coversRest = rest.some((vote) => vote.kind === kind);
      const values: (readonly [Checkpoint, Rational])[] = [];
      const coveredByRest = new Set<Checkpoint>();
      for (const [checkpoint, all] of votes) {
        for (const vote of all) {
          if (vote.kind !== kind) continue;
          if (coversRest && vote.value.n === 0n) coveredByRest.add(checkpoint);
          else values.push([checkpoint, vote.value]);
        }
      }
      if (!coversRest) return values.length === 0 ? [] : [{ kind, values }];
      const restBut = [...this.#named.keys()].filter(
        (checkpoint) => !coveredByRest.has(checkpoint),
      );
      return [{ kind, values, restBut }];
    });
  }
}
