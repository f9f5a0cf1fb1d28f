/** The workload that both sides of the `messages` benchmark share. */

/** These messages warm up the JIT compiler and aren't measured. */
const WARM_UP = 200_000;
const MEASURED = 800_000;

/** The total number of messages to send. */
export const MESSAGES = WARM_UP + MEASURED;

/** Builds message `i`, which is modeled on an agreement message. */
export function messageAt(i: number): unknown {
  return { kind: 'value', round: i, value: i / MESSAGES };
}

/** Counts incoming messages, checks that none are missing, and reports the final rate to the parent process. */
export function counter(): (body: unknown) => void {
  let count = 0;
  let begin = 0;
  return (body) => {
    if (typeof body !== 'object' || body === null || !('round' in body) || body.round !== count) {
      throw new Error(`message ${count} is missing`);
    }
    count += 1;
    if (count === WARM_UP) begin = performance.now();
    if (count < MESSAGES) return;
    process.send?.((1000 * MEASURED) / (performance.now() - begin));
  };
}
