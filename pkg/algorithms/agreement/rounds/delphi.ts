/**
 * Delphi: asynchronous approximate agreement with liars, n > 3t, and two phases of plain messages per round. In
 * return, validity is relaxed by the spread of the inputs. `DelphiGrid` converts values to weights of
 * checkpoints and back, and `BundleRound` agrees on the weights.
 *
 * The value of a round is the output computed from its weights. The process reports one fact besides those of
 * `RoundProcess`: `weights`, the weights at the start of each round. The list `heard` of the fact `round`
 * contains only the node's own output.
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

/** More checkpoints than honest nodes ever name in one message. */
const CHECKPOINTS_MAX = 100_000;

const aCheckpoint = that(isCheckpoint, 'a checkpoint');

/** ECHO or ECHO2 of many checkpoints at once. */
const bundleFields = {
  round: asInteger,
  /** The checkpoints, each with the weight that the sender votes for. */
  values: list(pair(aCheckpoint, aValue), CHECKPOINTS_MAX),
  /** If present, the message also votes for weight 0 on all checkpoints except these. */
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
      if (round > this.round) this.irregular.early += 1;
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

/** The votes of one kind on many checkpoints: a `DelphiMessage` with its weights parsed. */
export interface Bundle {
  readonly kind: 'echo' | 'echo2';
  readonly values: readonly (readonly [Checkpoint, Rational])[];
  readonly restBut?: readonly Checkpoint[];
}

type Votes = readonly EchoVote<Rational>[];

/**
 * One round of binary agreement on the weights of all checkpoints at once. There are infinitely many
 * checkpoints, but nearly all have weight 0 at all nodes. These share one state, called the rest. When a node
 * first names a checkpoint, the checkpoint gets its own state, a copy of the rest's state, as all messages about
 * the rest were also about this checkpoint. So each checkpoint goes through exactly the steps of an `EchoRound`,
 * and has the same guarantees as if it had separate messages.
 *
 * One message carries ECHO, or ECHO2, of many checkpoints. A message about the rest lists the exceptions, as
 * messages may overtake each other.
 *
 * Bounded: an honest node sends ECHO only of checkpoints that some honest node supports. Except for the rest, it
 * sends ECHO2 only of checkpoints that were named in an ECHO. Messages of a node that names more are ignored.
 */
export class BundleRound {
  readonly #rest: EchoRound<Rational>;
  readonly #named = new Map<Checkpoint, EchoRound<Rational>>();
  readonly #mentionsMax: Readonly<Record<Bundle['kind'], number>>;
  /** The checkpoints that each node has named, by kind of message. */
  readonly #mentionsBySender = {
    echo: new Map<NodeId, Set<Checkpoint>>(),
    echo2: new Map<NodeId, Set<Checkpoint>>(),
  };

  /** @param supported How many checkpoints one honest node supports with its input. */
  constructor({
    self,
    n,
    t,
    supported,
  }: Omit<VoterOptions<Rational>, 'key'> & { readonly supported: number }) {
    this.#rest = new EchoRound<Rational>({ self, n, t, key: toText });
    this.#mentionsMax = { echo: n * supported, echo2: n * n * supported };
  }

  /** Begins the round at this node, with its own weights. */
  start(weights: Weights): readonly Bundle[] {
    for (const checkpoint of weights.keys()) this.#stateOf(checkpoint);
    const rest = this.#rest.start(ZERO);
    const votes = new Map<Checkpoint, Votes>();
    for (const [checkpoint, state] of this.#named) {
      votes.set(checkpoint, state.start(weights.get(checkpoint) ?? ZERO));
    }
    return this.#bundleVotes(rest, votes);
  }

  /** @returns undefined when the sender names more checkpoints than an honest node would. */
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

  /** The weights at the end of the round; undefined while some checkpoint is undecided. */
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

  /** Combines the votes on the rest and on the named checkpoints into at most one message of each kind. */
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
