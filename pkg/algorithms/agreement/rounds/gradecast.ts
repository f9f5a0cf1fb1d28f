/**
 * Synchronous agreement using gradecast. It tolerates Byzantine nodes (n > 3t) and converges faster than any rule that
 * keeps no state between rounds.
 *
 * Each iteration in the paper is one round here, and has three phases that last `roundMs` each:
 * 1. `cast`: each node broadcasts its value.
 * 2. `heard`: each node broadcasts the values that it received.
 * 3. `vote`: for each sender, each node votes for the value that n - t nodes received.
 *
 * A value gets grade 2 if it has n - t votes, or grade 1 if it has t + 1 votes. If one correct node gives a value grade
 * 2, every correct node gives that value at least grade 1. So if a Byzantine node makes correct nodes disagree, they
 * all give its value a grade below 2 and ignore that node from then on. Each Byzantine node can therefore disrupt only
 * one round. A node's next value is the trimmed mean of the graded values, with 0 substituted for ungraded values.
 *
 * All n gradecasts in a phase are batched together, so an iteration takes 3 n (n - 1) messages.
 *
 * Source: M. Ben-Or, D. Dolev, E. Hoch, "Simple gradecast based algorithms", 2010 (arXiv 1007.1049). Gradecast itself
 * comes from Feldman and Micali 1988.
 */
import { millis, type Millis, type NodeId } from '../../../core/ids.ts';
import type { Json, JsonObject } from '../../../core/json.ts';
import {
  tryParse,
  list,
  messages,
  pair,
  type TypeOf,
  asInteger,
  asNodeId,
} from '../../../wire/schema.ts';
import type { ReceivedValue } from '../inbox.ts';
import { RoundProcess, type RoundProtocol } from './round-process.ts';
import { aValue, valueOfRound } from './value-message.ts';
import { getOrInsert } from '../../../core/maps.ts';

/** A node, and the value that the message's sender attributes to that node. */
const quote = pair(asNodeId, aValue);
type Quote = TypeOf<typeof quote>;

/** The limit on relayed values per message. It's higher than the number of nodes in any experiment. */
const QUOTES_MAX = 10_000;
const quoteFields = { round: asInteger, quotes: list(quote, QUOTES_MAX) };

/**
 * `cast` carries the sender's value, `heard` relays the casts that the sender received, and `vote` lists the values
 * that n - t nodes received.
 */
const gradecastMessage = messages({ cast: valueOfRound, heard: quoteFields, vote: quoteFields });
export type GradecastMessage = TypeOf<typeof gradecastMessage>;

export const GRADECAST_PROTOCOL: RoundProtocol<GradecastMessage> = {
  expects:
    'a message {kind: cast, round, value} or {kind: heard | vote, round, quotes: [[id, value], ...]}',
  parse: tryParse(gradecastMessage),
  create: (options) => new GradecastProcess(options),
};

/** The phases, named after their messages. */
const PHASES = ['cast', 'heard', 'vote'] as const;
const LAST_PHASE = PHASES.length - 1;

const DEADLINE_TIMER = 'deadline';

class GradecastProcess<V> extends RoundProcess<V, GradecastMessage> {
  /** Messages for the current and future phases, keyed by step (3 * round + phase) and then by sender. */
  readonly #messagesByStep = new Map<number, Map<NodeId, GradecastMessage>>();
  /** Nodes that got a grade below 2, and so are known to be faulty. */
  readonly #caught = new Set<NodeId>();
  /** Nodes that missed a deadline. In this model, that proves they're faulty, so we stop waiting for them. */
  readonly #silent = new Set<NodeId>();
  #phase = 0;
  #startedAt: Millis | undefined;
  #deadlinePassed = false;

  protected override onRoundStart(): void {
    // Reset the phase first, so that `#step - 1` refers to the previous round's vote phase.
    this.#phase = 0;
    this.#messagesByStep.delete(this.#step - 1);
  }

  protected override sendValue(now: Millis): void {
    const value = this.history[this.round];
    if (value === undefined) return;
    const body = { kind: 'cast', round: this.round, value: this.arithmetic.toJson(value) } as const;
    this.#sendPhase(body, now);
  }

  protected override receive(from: NodeId, message: GradecastMessage): void {
    const step = message.round * PHASES.length + PHASES.indexOf(message.kind);
    if (!this.acceptsValues || step < this.#step) {
      this.irregular.late += 1;
    } else if (message.round > this.plan.maxRounds) {
      this.irregular.beyond += 1;
    } else {
      const bySender = this.#messagesOf(step);
      if (bySender.has(from)) {
        this.irregular.duplicate += 1;
        return;
      }
      if (step > this.#step) this.countEarly(message.round);
      bySender.set(from, message);
    }
  }

  protected override gather(own: V, now: Millis): readonly ReceivedValue<V>[] | undefined {
    while (this.#isPhaseComplete()) {
      const tally = this.#tally();
      this.#deadlinePassed = false;
      if (this.#phase === LAST_PHASE) return this.#grade(tally, own);
      this.#messagesByStep.delete(this.#step);
      this.#phase += 1;
      // Skip values from nodes that are known to be faulty, so that those values can't get enough votes for a grade.
      const quotes = this.#quotesWithSupport(tally, this.#phase === 1 ? 1 : this.#quorum);
      const kind = this.#phase === 1 ? 'heard' : 'vote';
      this.#sendPhase({ kind, round: this.round, quotes }, now);
    }
    return undefined;
  }

  protected override onTimer(timer: string): void {
    if (timer !== DEADLINE_TIMER) return;
    this.#deadlinePassed = true;
    const bySender = this.#messagesOf(this.#step);
    const from = this.peers.filter((peer) => !bySender.has(peer) && !this.#silent.has(peer));
    if (from.length === 0) return;
    this.emit({ kind: 'missing', round: this.round, from });
    for (const peer of from) this.#silent.add(peer);
  }

  protected override clearTimers(): void {
    this.addEffect({ kind: 'clearTimer', timer: DEADLINE_TIMER });
  }

  override view(): JsonObject {
    return { ...super.view(), caught: [...this.#caught] };
  }

  protected override ownFingerprint(): Json {
    return {
      said: [...this.#messagesByStep].map(([step, bySender]): Json => [
        step,
        JSON.stringify([...bySender]),
      ]),
      caught: [...this.#caught],
      silent: [...this.#silent],
      phase: this.#phase,
      over: this.#deadlinePassed,
    };
  }

  /** The quorum size, n - t. Any quorum contains a majority of the correct nodes. */
  get #quorum(): number {
    return this.setting.n - this.setting.f;
  }

  get #step(): number {
    return this.round * PHASES.length + this.#phase;
  }

  /** Sends this node's message for the current phase, records it locally, and sets the phase's deadline. */
  #sendPhase(body: GradecastMessage, now: Millis): void {
    this.#messagesOf(this.#step).set(this.self, body);
    this.sendTo(this.peers, Object.freeze(body));
    this.#startedAt ??= now;
    const deadline = this.#startedAt + (this.#step + 1) * this.plan.roundMs;
    const afterMs = millis(Math.max(0, deadline - now));
    this.addEffect({ kind: 'setTimer', timer: DEADLINE_TIMER, afterMs });
  }

  #isPhaseComplete(): boolean {
    const bySender = this.#messagesOf(this.#step);
    return (
      this.#deadlinePassed ||
      this.peers.every((peer) => bySender.has(peer) || this.#silent.has(peer))
    );
  }

  /** Counts the values reported for each origin (original sender) in this phase. A peer counts once per origin. */
  #tally(): GradecastTally<V> {
    const tally = new GradecastTally(this.voter.key);
    for (const [from, message] of this.#messagesOf(this.#step)) {
      const quotes: readonly Quote[] =
        message.kind === 'cast' ? [[from, message.value]] : message.quotes;
      const quoted = new Set<NodeId>();
      for (const [origin, json] of quotes) {
        const value = this.arithmetic.parse(json);
        if (value === undefined || !this.ids.has(origin) || quoted.has(origin)) {
          this.irregular.malformed += 1;
        } else {
          quoted.add(origin);
          tally.add(origin, value);
        }
      }
    }
    return tally;
  }

  /** Returns each origin's most reported value, if it has `atLeast` reports. Skips origins known to be faulty. */
  #quotesWithSupport(tally: GradecastTally<V>, atLeast: number): readonly Quote[] {
    const quotes: Quote[] = [];
    for (const id of this.plan.ids) {
      const best = tally.best(id);
      if (best === undefined || best.count < atLeast || this.#caught.has(id)) continue;
      quotes.push([id, this.arithmetic.toJson(best.value)]);
    }
    return quotes;
  }

  /**
   * Returns the values with grade 1 or 2, and marks nodes with a grade below 2 as faulty. The node's own value always
   * counts, because a correct node's value can only fail to get a grade if the network is too slow.
   */
  #grade(tally: GradecastTally<V>, own: V): readonly ReceivedValue<V>[] {
    const heard: ReceivedValue<V>[] = [[this.self, own]];
    for (const id of this.peers) {
      const { value, count = 0 } = tally.best(id) ?? {};
      if (value !== undefined && count > this.setting.f) heard.push([id, value]);
      if (count < this.#quorum && !this.#caught.has(id)) {
        this.#caught.add(id);
        this.emit({ kind: 'caught', round: this.round, liar: id });
      }
    }
    return heard;
  }

  #messagesOf(step: number): Map<NodeId, GradecastMessage> {
    return getOrInsert(this.#messagesByStep, step, () => new Map());
  }
}

/** A reported value, and how many nodes report it. */
interface Support<V> {
  readonly value: V;
  readonly count: number;
}

/** Tallies the values reported for each origin. Each sender contributes one report per origin. */
class GradecastTally<V> {
  readonly #key: (value: V) => string;
  readonly #supportByOrigin = new Map<NodeId, Map<string, { readonly value: V; count: number }>>();

  constructor(key: (value: V) => string) {
    this.#key = key;
  }

  add(origin: NodeId, value: V): void {
    const supports = getOrInsert(this.#supportByOrigin, origin, () => new Map());
    getOrInsert(supports, this.#key(value), () => ({ value, count: 0 })).count += 1;
  }

  /** Returns the most frequently reported value for `origin`, or undefined if there are no reports. */
  best(origin: NodeId): Support<V> | undefined {
    let best: Support<V> | undefined;
    for (const support of this.#supportByOrigin.get(origin)?.values() ?? []) {
      if (best === undefined || support.count > best.count) best = support;
    }
    return best;
  }
}
