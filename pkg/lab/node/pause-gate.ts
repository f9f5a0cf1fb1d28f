/**
 * Holds back experiment events while a node is paused. The master also stops the process with a signal, but signals
 * aren't ordered with respect to the master's messages. Without this gate, a resumed process would take steps before
 * learning that the run had ended.
 */
import type { Clock, Transport } from '../../host/transport.ts';

export class PauseGate {
  #isClosed = false;
  /** The events waiting for the gate to open. There are few, because the process is stopped for most of a pause. */
  #waiting: (() => void)[] = [];

  /** Closes the gate, or opens it and runs the waiting events in order. */
  set(isClosed: boolean): void {
    this.#isClosed = isClosed;
    if (!isClosed) for (const event of this.#waiting.splice(0)) event();
  }

  /** Runs an event now, or when the gate opens. */
  run(event: () => void): void {
    if (this.#isClosed) this.#waiting.push(event);
    else event();
  }

  /** Wraps a clock so that its timers wait at the gate. A timer can be canceled while it waits. */
  clock(inner: Clock): Clock {
    return {
      now: () => inner.now(),
      after: (delay, callback) => {
        let isCancelled = false;
        const cancel = inner.after(delay, () => this.run(() => isCancelled || callback()));
        return () => {
          isCancelled = true;
          cancel();
        };
      },
    };
  }

  /** Wraps a transport so that incoming messages wait at the gate. */
  transport<M>(inner: Transport<M>): Transport<M> {
    return {
      send: (to, body, holdMs) => inner.send(to, body, holdMs),
      nextId: (to) => inner.nextId?.(to),
      congested: () => inner.congested(),
      pause: (paused) => inner.pause(paused),
      bind: (handlers) =>
        inner.bind({
          message: (from, body, holdMs, id) =>
            this.run(() => handlers.message(from, body, holdMs, id)),
          drained: () => this.run(() => handlers.drained()),
        }),
    };
  }
}
