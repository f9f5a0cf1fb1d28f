/**
 * Reliable broadcast among n > 3t nodes, up to t of which can be Byzantine. Either all correct nodes deliver the same
 * value for a broadcast, or none of them delivers a value. If the origin is correct, they all deliver its value. The
 * protocol makes no timing assumptions. A broadcast takes at most (n - 1) + 2 n (n - 1) messages. It can take fewer,
 * because a node doesn't send an echo if it delivers before receiving the origin's `init`.
 *
 * Source: G. Bracha, "Asynchronous Byzantine agreement protocols", Information and Computation 75 (1987).
 *
 * Each node uses one `ReliableBroadcast` for the whole run, and the caller is responsible for sending the messages. A
 * broadcast is identified by its origin and round, and a correct origin starts one broadcast per round. We store at
 * most n broadcasts for each of `maxRounds` rounds, and each broadcast holds one echo and one ready per node. Once a
 * broadcast is delivered, its state is replaced with a marker.
 */
import type { NodeId } from '../../../core/ids.ts';
import { getOrInsert } from '../../../core/maps.ts';

/** A message that belongs to one broadcast. `VoterOptions.key` must map each value to exactly one string. */
export interface BroadcastStep<V> {
  /**
   * `init` carries the value from its origin. `echo` means that the sender received this value from the origin. `ready`
   * means that the sender has evidence that a quorum echoed the value.
   */
  readonly kind: 'init' | 'echo' | 'ready';
  readonly origin: NodeId;
  readonly round: number;
  readonly value: V;
}

/** The result of a step: the messages to send to all peers, and the value delivered, if any. */
export interface BroadcastProgress<V> {
  readonly send: readonly BroadcastStep<V>[];
  readonly delivered: BroadcastStep<V> | undefined;
}

/** The options that a node needs to count votes. */
export interface VoterOptions<V> {
  readonly self: NodeId;
  readonly n: number;
  /** The maximum number of Byzantine nodes. The guarantees only hold if n > 3t. */
  readonly t: number;
  /** Must return the same key for equal values. */
  readonly key: (value: V) => string;
}

interface Instance<V> {
  readonly echoes: Votes<V>;
  readonly readies: Votes<V>;
  echoed: boolean;
  readied: boolean;
}

const NO_PROGRESS = { send: [], delivered: undefined } as const;

export class ReliableBroadcast<V> {
  readonly #self: NodeId;
  readonly #key: (value: V) => string;
  readonly #echoQuorum: number;
  readonly #amplifyThreshold: number;
  readonly #deliverThreshold: number;
  /** The state of each broadcast, keyed by `round:origin`. A delivered broadcast's state is replaced with `over`. */
  readonly #instances = new Map<string, Instance<V> | 'over'>();

  constructor({ self, n, t, key }: VoterOptions<V>) {
    this.#self = self;
    this.#key = key;
    // Any two sets of this size share a correct node, so only one value can get this many echoes.
    this.#echoQuorum = Math.floor((n + t) / 2) + 1;
    this.#amplifyThreshold = t + 1;
    this.#deliverThreshold = 2 * t + 1;
  }

  /** Broadcasts this node's value for a round. Call it at most once per round. */
  start(round: number, value: V): BroadcastProgress<V> {
    const init: BroadcastStep<V> = { kind: 'init', origin: this.#self, round, value };
    const { send, delivered } = this.receive(this.#self, init);
    return { send: [init, ...send], delivered };
  }

  /** Processes a message from a node. Invalid messages, such as a second echo or a forged `init`, are ignored. */
  receive(from: NodeId, step: BroadcastStep<V>): BroadcastProgress<V> {
    const { origin, round } = step;
    const instance = this.#instanceOf(`${round}:${origin}`);
    if (instance === 'over') return NO_PROGRESS;
    if (step.kind !== 'init') return this.#countVote(instance, from, step);
    if (from !== origin || instance.echoed) return NO_PROGRESS;
    instance.echoed = true;
    return this.#castVote(instance, { ...step, kind: 'echo' });
  }

  /** Returns all the state that affects how future messages are processed, as plain data. */
  fingerprint(): readonly (readonly [string, readonly string[]])[] {
    return [...this.#instances]
      .map(([name, instance]): readonly [string, readonly string[]] => {
        if (instance === 'over') return [name, ['over']];
        const { echoes, readies, echoed, readied } = instance;
        return [name, [String(echoed), String(readied), ...echoes.list(), '|', ...readies.list()]];
      })
      .toSorted(([a], [b]) => (a < b ? -1 : 1));
  }

  #countVote(instance: Instance<V>, from: NodeId, step: BroadcastStep<V>): BroadcastProgress<V> {
    const votes = step.kind === 'echo' ? instance.echoes : instance.readies;
    if (!votes.add(from, step.value)) return NO_PROGRESS;
    const echoes = instance.echoes.countOf(step.value);
    const readies = instance.readies.countOf(step.value);
    if (!instance.readied && (echoes >= this.#echoQuorum || readies >= this.#amplifyThreshold)) {
      instance.readied = true;
      return this.#castVote(instance, { ...step, kind: 'ready' });
    }
    if (readies < this.#deliverThreshold) return NO_PROGRESS;
    this.#instances.set(`${step.round}:${step.origin}`, 'over');
    return { send: [], delivered: { ...step, kind: 'ready' } };
  }

  /** Sends this node's echo or ready to all peers, and counts it locally too. */
  #castVote(instance: Instance<V>, own: BroadcastStep<V>): BroadcastProgress<V> {
    const { send, delivered } = this.#countVote(instance, this.#self, own);
    return { send: [own, ...send], delivered };
  }

  #instanceOf(name: string): Instance<V> | 'over' {
    return getOrInsert(this.#instances, name, () => ({
      echoes: new Votes(this.#key),
      readies: new Votes(this.#key),
      echoed: false,
      readied: false,
    }));
  }
}

/** Counts votes, allowing one per node. */
class Votes<V> {
  readonly #key: (value: V) => string;
  readonly #votes = new Map<NodeId, string>();
  readonly #counts = new Map<string, number>();

  constructor(key: (value: V) => string) {
    this.#key = key;
  }

  /** Records a vote. Returns false if `from` has already voted. */
  add(from: NodeId, value: V): boolean {
    if (this.#votes.has(from)) return false;
    const key = this.#key(value);
    this.#votes.set(from, key);
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
    return true;
  }

  countOf(value: V): number {
    return this.#counts.get(this.#key(value)) ?? 0;
  }

  list(): readonly string[] {
    return [...this.#votes].map(([from, key]) => `${from}=${key}`).toSorted();
  }
}
