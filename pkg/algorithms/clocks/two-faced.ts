/**
 * The Byzantine strategy for clock synchronization. A two-faced clock appears even further ahead to nodes that are
 * ahead, and even further behind to nodes that are behind, so that neither group corrects toward the other. To do this,
 * it sends its tick early to the first group and late to the second, offset by the maximum possible skew. Like an
 * honest node, it uses arrival times to learn which nodes are ahead. It doesn't emit any events.
 */
import { millis, type Millis, type NodeId } from '../../core/ids.ts';
import type { JsonObject } from '../../core/json.ts';
import type { Effect, Event, Fact, Process } from '../../core/process.ts';
import { ClockNode, type ClockMessage } from './clock-node.ts';
import { roundTime, type ClocksPlan } from './plan.ts';

const [EARLY_TIMER, LATE_TIMER] = ['early', 'late'];

export class TwoFacedClock implements Process<ClockMessage> {
  readonly #honest: ClockNode;
  readonly #plan: ClocksPlan;
  /** How early or late to send ticks. It's the maximum skew between correct clocks, so late ticks aren't missed. */
  readonly #leadMs: number;
  /** The peers, sorted from furthest ahead to furthest behind. */
  #ranked: readonly NodeId[];
  /** The round that the next early tick is for. `#lateRound` is the same for late ticks. */
  #earlyRound = 0;
  #lateRound = 0;
  /** The number of mistimed ticks sent. Every tick that this node sends is mistimed. */
  #lies = 0;

  constructor(self: NodeId, plan: ClocksPlan) {
    this.#honest = new ClockNode(self, plan);
    this.#plan = plan;
    this.#leadMs = plan.waitMs - plan.delay.maxMs;
    const ahead = (id: NodeId): number => plan.inputs[id] ?? 0;
    this.#ranked = plan.ids.filter((id) => id !== self).toSorted((a, b) => ahead(b) - ahead(a));
  }

  step(event: Event<ClockMessage>, now: Millis): readonly Effect<ClockMessage>[] {
    const half = Math.ceil(this.#ranked.length / 2);
    if (event.kind === 'timer' && event.timer === EARLY_TIMER) {
      return this.#sendTick(this.#earlyRound++, this.#ranked.slice(0, half));
    }
    if (event.kind === 'timer' && event.timer === LATE_TIMER) {
      return this.#sendTick(this.#lateRound++, this.#ranked.slice(half));
    }
    return this.#honest.step(event, now).flatMap((effect) => {
      if (effect.kind === 'emit') return this.#scheduleTicks(effect.fact);
      return effect.kind === 'send' ? [] : [effect];
    });
  }

  get buffered(): number | undefined {
    return this.#honest.buffered;
  }

  view(): JsonObject {
    return { ...this.#honest.view(), lies: this.#lies };
  }

  #sendTick(round: number, to: readonly NodeId[]): readonly Effect<ClockMessage>[] {
    if (round >= this.#plan.rounds) return [];
    this.#lies += to.length;
    return to.map((id) => ({ kind: 'send', to: id, body: { kind: 'tick', round } }));
  }

  /** Uses the wrapped honest node's events to decide when to send ticks and which peers to send them to. */
  #scheduleTicks(fact: Fact): readonly Effect<ClockMessage>[] {
    const { kind, value, heard } = fact;
    if (kind === 'adjust') this.#rankPeers(heard);
    if (kind === 'clock') {
      return [timer(EARLY_TIMER, roundTime(this.#plan, 0) - Number(value) - this.#leadMs)];
    }
    if (kind !== 'round') return [];
    return [
      timer(LATE_TIMER, this.#leadMs),
      timer(EARLY_TIMER, this.#plan.periodMs - this.#leadMs),
    ];
  }

  #rankPeers(heard: Fact[string] | undefined): void {
    if (!Array.isArray(heard)) return;
    const ahead = new Map<unknown, number>(heard.map(([id, estimate]) => [id, Number(estimate)]));
    this.#ranked = this.#ranked.toSorted((a, b) => (ahead.get(b) ?? 0) - (ahead.get(a) ?? 0));
  }
}

function timer(name: string, ms: number): Effect<ClockMessage> {
  return { kind: 'setTimer', timer: name, afterMs: millis(Math.max(0, ms)) };
}
