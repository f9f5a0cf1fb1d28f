import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../pkg/core/ids.ts';
import {
  beginStepAfter,
  runAbortableStep,
  runGuarded,
  runWithTimeLimit,
} from '../../../../pkg/user-code/sandbox/loop-guard.ts';
import {
  TimeLimitError,
  extendedLimit,
  userCodeTimeouts,
} from '../../../../pkg/user-code/sandbox/timeouts.ts';
import { useShortUserCodeTimeouts } from '../../../support/sim-patience.ts';

const abort = () => ({ node: nodeId('n1'), fact: { kind: 'threw' } });

function spin(ms: number): void {
  for (const endsAt = performance.now() + ms; performance.now() < endsAt;);
}

const prepare = () => beginStepAfter(() => spin(1.5 * userCodeTimeouts.stepMs));

/** Returns whether the guard blamed a step. If not, it must ask for another attempt. */
function blames(step: () => void, limitMs = userCodeTimeouts.stepMs): boolean {
  try {
    return (
      runGuarded(() => {
        for (;;) runAbortableStep(abort, step);
      }, limitMs) !== undefined
    );
  } catch (error) {
    expect(error).to.be.an.instanceOf(TimeLimitError);
    expect(extendedLimit(error, limitMs)).to.be.above(limitMs);
    return false;
  }
}

describe("a step's time limit @slow", () => {
  useShortUserCodeTimeouts();

  it("doesn't count the steps before it", () => {
    expect(blames(() => spin(5))).to.equal(false);
  });

  it("doesn't count the time for which the thread wasn't running", () => {
    expect(
      blames(() => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)),
    ).to.equal(false);
  });

  it("doesn't count our own preparation, but still stops a loop after it", () => {
    expect(() => runWithTimeLimit(prepare)).not.to.throw();
    expect(() =>
      runWithTimeLimit(() => {
        prepare();
        spin(Infinity);
      }),
    ).to.throw(TimeLimitError);
  });

  it('stops an endless step once it has had its CPU time', () => {
    const limits = [1, 2, 4, 8, 16, 32, 64].map((times) => times * userCodeTimeouts.stepMs);
    expect(limits.some((limitMs) => blames(() => spin(Infinity), limitMs))).to.equal(true);
  });
});
