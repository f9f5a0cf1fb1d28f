/**
 * Keeps a node's state at each point in a step where the node may crash. A handler always runs to its end, and the
 * host cuts off its effects afterward, so we have to note the state while the handler runs.
 */
import type { CrashMoment, Effect } from '../../core/process.ts';
import { nodeActionOf } from '../../faults/node-actions.ts';
import type { UserCodeFact } from '../facts.ts';
import { type LatestState, type RecordedState, storeNodeState } from './recorded-state.ts';

export interface CrashState extends LatestState {
  /** Describes the event that the node was handling. */
  readonly on: string;
}

export class CrashStates {
  readonly #finished = new Map<Effect<unknown>, CrashState>();
  /** The crash points in the handler that's running. */
  readonly #open: (readonly [effect: Effect<unknown>, state: RecordedState])[] = [];
  #firstStart: { readonly state: RecordedState | undefined } | undefined;

  /**
   * Call this before the `start` handler of a node that has saved nothing.
   * @param state The state so far, if it's known.
   */
  beginFirstStart(state?: RecordedState): void {
    this.#firstStart = { state };
  }

  beginStep(): void {
    if (this.#finished.size > 0) this.#finished.clear();
  }

  /** Notes the state at the call that produced `effect`. */
  add(effect: Effect<unknown>, state: RecordedState): void {
    this.#open.push([effect, state]);
  }

  get isOpen(): boolean {
    return this.#open.length > 0;
  }

  endHandler(finished: RecordedState, on: string): void {
    for (const [effect, recorded] of this.#open.splice(0))
      this.#finished.set(effect, { recorded, on, ...(recorded !== finished && { finished }) });
  }

  /** For a program that only reports its state after each handler. */
  addInexact(effect: Effect<unknown>, state: CrashState): void {
    this.#finished.set(effect, state);
  }

  after(moment: CrashMoment<unknown>): CrashState | undefined {
    if (moment !== 'start') return this.#finished.get(moment);
    const effects = [...this.#finished.keys()];
    const action = effects.find((effect) => nodeActionOf(effect) !== undefined);
    const state = action && this.#finished.get(action);
    if (action === undefined || state === undefined || this.#firstStart === undefined) return state;
    // If the crash cut off no assignment, event, or decision, checks see the same node as before its start.
    const isUntouched =
      state.recorded === this.#firstStart.state &&
      action === effects[0] &&
      nodeActionOf(action) !== 'decide';
    return isUntouched ? state : { ...state, neverActed: true };
  }
}

/** Returns the trace record for a handler that a crash interrupted. */
export function interruptedFact(
  state: CrashState,
  variables: readonly string[],
): UserCodeFact<'state'> {
  return { kind: 'state', ...storeNodeState(state, variables), on: state.on, interrupted: true };
}
