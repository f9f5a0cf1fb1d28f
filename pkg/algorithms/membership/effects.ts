/** Collects the effects that the membership components produce during a step, and tracks timer deadlines. */
import { millis, type Millis, type NodeId } from '../../core/ids.ts';
import type { Effect } from '../../core/process.ts';
import type { MembershipMessage } from './message.ts';
import type { MembershipFact } from './facts.ts';

export class MembershipEffects {
  #list: Effect<MembershipMessage>[] = [];
  #now: Millis = millis(0);
  /** When each running timer is due. */
  readonly #due = new Map<string, number>();

  /** The time of the current step, in ms. */
  get now(): Millis {
    return this.#now;
  }

  begin(now: Millis): void {
    this.#now = now;
    this.#list = [];
  }

  /** Returns the step's effects, in order. */
  take(): readonly Effect<MembershipMessage>[] {
    return this.#list;
  }

  send(to: NodeId, body: MembershipMessage): void {
    this.#list.push({ kind: 'send', to, body });
  }

  emit(fact: MembershipFact): void {
    this.#list.push({ kind: 'emit', fact });
  }

  setTimer(timer: string, afterMs: number): void {
    const wait = Math.max(0, afterMs);
    this.#due.set(timer, this.#now + wait);
    this.#list.push({ kind: 'setTimer', timer, afterMs: millis(wait) });
  }

  clearTimer(timer: string): void {
    if (this.#due.delete(timer)) this.#list.push({ kind: 'clearTimer', timer });
  }

  isSet(timer: string): boolean {
    return this.#due.has(timer);
  }

  /**
   * Records that a timer has fired.
   * @returns how many ms late it fired, or undefined if the timer wasn't running.
   */
  onTimer(timer: string): number | undefined {
    const due = this.#due.get(timer);
    this.#due.delete(timer);
    return due === undefined ? undefined : this.#now - due;
  }
}
