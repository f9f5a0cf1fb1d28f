/**
 * Holds back the events of the experiment while the schedule pauses a node. The master also stops the process, but a
 * signal has no place in the order of its messages: a process that is continued would act before it reads that the run
 * is over.
 */
import type { Clock, Transport } from '../../host/transport.ts';

export class PauseGate {
  #isClosed = false;
  /** Few, because the process is stopped for most of a pause. */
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

  /** The same clock, with timers that wait at the gate. They can be cancelled while they wait. */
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

  /** The same transport, with messages that wait at the gate. */
  transport<M>(inner: Transport<M>): Transport<M> {
    return {
      send: (to, body, holdMs) => inner.send(to, body, holdMs),
      congested: () => inner.congested(),
      pause: (paused) => inner.pause(paused),
      bind: (handlers) =>
        inner.bind({
          message: (from, body, holdMs) => this.run(() => handlers.message(from, body, holdMs)),
          drained: () => this.run(() => handlers.drained()),
        }),
    };
  }
}
