/**
 * Reliable broadcast among n > 3t nodes of which t may lie. Either all correct nodes deliver the same value of a
 * broadcast, or none delivers any. If the origin is correct, all deliver its value. No clock is needed. A
 * broadcast costs at most (n - 1) + 2 n (n - 1) messages: a node that delivers before it receives the origin's
 * `init` does not send an echo.
 *
 * Source: G. Bracha, "Asynchronous Byzantine agreement protocols", Information and Computation 75 (1987).
 *
 * One `ReliableBroadcast` handles all broadcasts of a run at one node; its owner sends the messages. A broadcast
 * is identified by its origin and round, and a correct origin starts one per round. Bounded: at most n
 * broadcasts for each of `maxRounds` rounds, each with one echo and one ready per node. After delivery, only a
 * marker remains of a broadcast.
 */
import type { NodeId } from '../../../core/ids.ts';
import { getOrInsert } from '../../../core/maps.ts';

/** A message of one broadcast. `V` must have exactly one `key` for each value. */
export interface BroadcastStep<V> {
  /**
   * `init`: the value, from its origin; `echo`: the sender has received this value from the origin; `ready`: the
   * sender knows that enough nodes have echoed it.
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

/** A node that counts votes for values. */
export interface VoterOptions<V> {
  readonly self: NodeId;
  readonly n: number;
  /** The most nodes that lie. Nothing is guaranteed unless n > 3t. */
  readonly t: number;
  /** Equal for equal values. */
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
  /** The state of each broadcast, by `round:origin`; `over` after delivery. */
  readonly #instances = new Map<string, Instance<V> | 'over'>();

  constructor({ self, n, t, key }: VoterOptions<V>) {
    this.#self = self;
    this.#key = key;
    // Two sets of this size share a correct node, so no two values can get as many echoes.
    this.#echoQuorum = Math.floor((n + t) / 2) + 1;
    this.#amplifyThreshold = t + 1;
    this.#deliverThreshold = 2 * t + 1;
  }

  /** Broadcasts this node's value of a round. Must be called only once per round. */
  start(round: number, value: V): BroadcastProgress<V> {
    const init: BroadcastStep<V> = { kind: 'init', origin: this.#self, round, value };
    const { send, delivered } = this.receive(this.#self, init);
    return { send: [init, ...send], delivered };
  }

  /** Processes a message of node `from`. Messages that do not count (a second echo, a forged origin) have no effect. */
  receive(from: NodeId, step: BroadcastStep<V>): BroadcastProgress<V> {
    const { origin, round } = step;
    const instance = this.#instanceOf(`${round}:${origin}`);
    if (instance === 'over') return NO_PROGRESS;
    if (step.kind !== 'init') return this.#countVote(instance, from, step);
    if (from !== origin || instance.echoed) return NO_PROGRESS;
    instance.echoed = true;
    return this.#castVote(instance, { ...step, kind: 'echo' });
  }

  /** Everything that affects the processing of further messages, as plain data. */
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

/** One vote per node. */
class Votes<V> {
  readonly #key: (value: V) => string;
  readonly #votes = new Map<NodeId, string>();
  readonly #counts = new Map<string, number>();

  constructor(key: (value: V) => string) {
    this.#key = key;
  }

  /** @returns false when `from` has voted before. */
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
