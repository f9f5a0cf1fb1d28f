/** A finite state machine that is given as a table. */

/** For each state, the events that it accepts and the states to which they lead. */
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

  /** @returns false, and stays in its state, if that state does not accept the event. */
  fire(event: Event): boolean {
    const next = this.#transitions[this.#state][event];
    if (next !== undefined) this.#state = next;
    return next !== undefined;
  }
}
