/**
 * A Byzantine node: a decorator that changes the messages of an honest process, its "honest half". The protocol inside
 * does not notice, so every strategy works with every protocol whose messages a lens can read.
 *
 * In synchronous models the liar is rushing: it holds back its message of a round until it has received those of all
 * correct nodes (or its honest half moves on), since the strongest adversary sends last. In asynchronous models a node
 * that waits for all others would be too late to count. So the liar sends at once, with the latest values that it
 * knows, unless the scheduler makes sure that no node can end its round without it.
 */
import { millis, type Millis, type NodeId } from '../core/ids.ts';
import { isSameJson, type JsonObject } from '../core/json.ts';
import type { Effect, Event, Process } from '../core/process.ts';
import type {
  LiarStrategy,
  AdversaryContext,
  Sides,
  LiarBehaviour,
} from './adversaries/adversary.ts';
import { Knowledge } from './knowledge.ts';
import type { Lens } from './lens.ts';

/**
 * When a liar sends its messages of a round. With `at-once` it does not wait. Otherwise it waits for the messages of
 * all correct nodes: with `in-round` at most for half of the round's time, with `last` at most until its honest half is
 * two rounds ahead. It does not wait again for a node that stayed silent, until that node sends again.
 */
export type Rush = 'at-once' | 'in-round' | 'last';

interface LiarOptions<M, V> extends Pick<
  AdversaryContext<M, V>,
  'self' | 'lens' | 'correct' | 'liars' | 'random'
> {
  readonly strategy: LiarStrategy;
  readonly rush: Rush;
  /** The range of the correct nodes' inputs. */
  readonly inputs?: { readonly min: V; readonly max: V } | undefined;
  /** See `Knowledge.unheard`. */
  readonly unheard?: ReadonlyMap<NodeId, V>;
  readonly sides?: Sides | undefined;
  /** For `silent-after`. */
  readonly lastRound?: number | undefined;
  /** What `constant` sends. Default: 0. */
  readonly value?: number | undefined;
}

type Send<M> = Extract<Effect<M>, { kind: 'send' }>;

/**
 * The timer that ends the wait of a rushing liar, after half of the time that its honest half waits. Messages that have
 * not arrived by then are unlikely to arrive, and the liar's own messages are still in time.
 */
const DEADLINE_TIMER = 'liar-latest';

/** The last round in which `silent-after` sends, by default. */
export const DEFAULT_LAST_ROUND = 1;

/** Wraps an honest process so that it lies. */
export class LyingProcess<M, V> implements Process<M> {
  readonly #honest: Process<M>;
  readonly #lens: Lens<M, V>;
  readonly #rush: Rush;
  readonly #knowledge: Knowledge<V>;
  readonly #behaviour: LiarBehaviour<M>;
  /** Sends of the honest half, by round, that wait until the correct nodes have sent. */
  readonly #held = new Map<number, Send<M>[]>();
  /** The messages that it has changed, left out or added. */
  #lies = 0;

  constructor(honest: Process<M>, options: LiarOptions<M, V>) {
    const { strategy, lens, correct, rush, inputs, sides } = options;
    const { lastRound = DEFAULT_LAST_ROUND, value = 0 } = options;
    this.#honest = honest;
    this.#lens = lens;
    this.#rush = rush;
    const knowledge = new Knowledge(correct, lens.numbers, options.unheard);
    this.#knowledge = knowledge;
    this.#behaviour = strategy.create({ ...options, knowledge, inputs, sides, lastRound, value });
  }

  view(): JsonObject {
    return { ...this.#honest.view(), lies: this.#lies };
  }

  step(event: Event<M>, now: Millis): readonly Effect<M>[] {
    const effects: Effect<M>[] = [];
    if (event.kind === 'timer' && event.timer === DEADLINE_TIMER) {
      this.#stopWaiting(effects);
      return effects;
    }
    if (event.kind === 'message') this.#receive(event.from, event.body, effects);
    for (const effect of this.#honest.step(event, now)) {
      if (effect.kind === 'setTimer' && this.#rush === 'in-round') {
        const afterMs = millis(effect.afterMs / 2);
        effects.push(effect, { kind: 'setTimer', timer: DEADLINE_TIMER, afterMs });
      } else if (effect.kind !== 'send') effects.push(effect);
      else if (this.#rush === 'at-once') this.#lie(effect, effects);
      else this.#hold(effect, effects);
    }
    for (const round of this.#held.keys()) {
      if (this.#knowledge.isComplete(round)) this.#release(round, effects);
    }
    return effects;
  }

  #receive(from: NodeId, body: M, effects: Effect<M>[]): void {
    this.#knowledge.observe(from, this.#lens.roundOf(body), this.#lens.read(body));
    for (const message of this.#behaviour.receive?.(from, body) ?? []) {
      effects.push({ kind: 'send', ...message });
      this.#lies += 1;
    }
  }

  #hold(send: Send<M>, effects: Effect<M>[]): void {
    const round = this.#lens.roundOf(send.body);
    const held = this.#held.get(round);
    if (held !== undefined) {
      held.push(send);
      return;
    }
    this.#stopWaiting(effects);
    this.#held.set(round, [send]);
  }

  /**
   * Releases the held rounds, because the timer has fired or the honest half has begun a new round. In asynchronous
   * models the latest round stays held, as its messages may still be in flight.
   */
  #stopWaiting(effects: Effect<M>[]): void {
    const over = [...this.#held.keys()];
    if (this.#rush === 'last') over.pop();
    for (const round of over) {
      this.#knowledge.markMissing(round);
      this.#release(round, effects);
    }
  }

  #release(round: number, effects: Effect<M>[]): void {
    const held = this.#held.get(round) ?? [];
    this.#held.delete(round);
    for (const send of held) this.#lie(send, effects);
  }

  #lie({ to, body }: Send<M>, effects: Effect<M>[]): void {
    const sent = this.#behaviour.send(to, body);
    if (!isSameJson(sent, [body])) this.#lies += 1;
    for (const lie of sent) effects.push({ kind: 'send', to, body: lie });
  }
}
