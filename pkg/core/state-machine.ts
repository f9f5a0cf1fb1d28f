/** A table-driven finite state machine. */

/** Maps each state and accepted event to the next state. */
export type Transitions<State extends string, Event extends string> = Readonly<
  Record<State, Readonly<Partial<Record<Event, State>>>>
>;

export class StateMachine<State extends string, Event extends string> {
  readonly #transitions: Transitions<State, Event>;
  #state: State;

  constructor(transitions: Transitions<State, Event>, initial: State) {
    this.#transitions = transitions;
    this.#state = initial;
  }

  is(...states: readonly State[]): boolean {
    return states.includes(this.#state);
  }

  /** Applies an event. If the current state doesn't accept it, returns false and leaves the state unchanged. */
  fire(event: Event): boolean {
    const next = this.#transitions[this.#state][event];
    if (next !== undefined) this.#state = next;
    return next !== undefined;
  }
}
