/** The echo workload that every implementation in the `services: calls` benchmark shares. */

/** An unmeasured period for connecting and JIT warm-up. */
const WARM_UP_MS = 1000;
const MEASURED_MS = 1500;

/** The request, which is modeled on an agreement message. */
export interface Question {
  readonly kind: 'value';
  readonly round: number;
  readonly value: number;
}

/** Sends one request, and calls `answered` with the response. */
export type Ask = (question: Question, answered: (answer: unknown) => void) => void;

/**
 * Keeps a fixed number of requests in flight, as set on the command line, by sending a new one after each response.
 * Then reports the responses per second to the parent process and exits.
 */
export function measureRoundTrips(ask: Ask): void {
  const width = Number(process.argv[4]);
  let asked = 0;
  let answered = 0;
  let answeredBefore = 0;
  const begin = performance.now();
  let measuredSince = Infinity;
  const next = (): void => {
    const round = asked;
    asked += 1;
    ask({ kind: 'value', round, value: 1 / (round + 2) }, (answer) => {
      if ((answer as Question).round !== round) throw new Error(`a wrong answer to ${round}`);
      answered += 1;
      const now = performance.now();
      if (measuredSince === Infinity && now - begin > WARM_UP_MS) {
        measuredSince = now;
        answeredBefore = answered;
      }
      const measuredMs = now - measuredSince;
      if (measuredMs < MEASURED_MS) next();
      else process.send?.((1000 * (answered - answeredBefore)) / measuredMs, () => process.exit());
    });
  };
  for (let i = 0; i < width; i++) next();
}

/** Reports the server's port to the parent process, and keeps running until the parent disconnects. */
export function answerAt(port: number): void {
  process.once('disconnect', () => process.exit());
  process.send?.(port);
}
