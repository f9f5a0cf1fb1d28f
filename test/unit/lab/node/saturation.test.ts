import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Saturation } from '../../../../pkg/lab/node/saturation.ts';

describe('Saturation', () => {
  for (const [what, stepsPerMs, hops, holds] of [
    ['timers drive five steps per ms', 5, 2, false],
    ['timers drive fifty steps per ms', 50, 2, true],
    ['an endless chain of messages drives five steps per ms', 5, 100, true],
  ] as const)
    it(`${holds ? 'holds' : "doesn't hold"} if ${what}`, () => {
      const saturation = new Saturation();
      for (let step = 0; step < 1000 * stepsPerMs; step++)
        saturation.addStep(step / stepsPerMs, 0.01, hops);
      expect(saturation.holdsAt(1000)).to.equal(holds);
    });
});
