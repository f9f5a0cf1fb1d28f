/** Tests that the approximations for large networks agree with the exact theory used for smaller ones. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { meanOf } from '../../../../../pkg/algorithms/gossip/theory/distribution.ts';
import {
  expectedReachOf,
  expectedRounds,
} from '../../../../../pkg/algorithms/gossip/theory/growth.ts';
import { infectAndDieReach } from '../../../../../pkg/algorithms/gossip/theory/infect-and-die.ts';
import { roundsToInformAll } from '../../../../../pkg/algorithms/gossip/theory/rounds.ts';

describe('the approximation for large networks @slow', () => {
  for (const [fanOut, loss] of [
    [2, 0.3],
    [3, 0.5],
    [4, 0],
  ] as const) {
    it(`matches the exact coverage, allowing for rumors that die out early, with fan-out ${fanOut} and loss ${loss}`, () => {
      const model = { mode: 'spec', n: 2001, fanOut, loss } as const;
      expect(expectedReachOf(model, model.n)?.coverage).to.be.closeTo(
        infectAndDieReach(model).coverage,
        0.005,
      );
    });
  }

  it('is undefined near the epidemic threshold', () => {
    expect(expectedReachOf({ mode: 'spec', n: 3000, fanOut: 2, loss: 0.48 }, 3000)).to.equal(
      undefined,
    );
  });

  for (const mode of ['push', 'pull', 'push-pull'] as const) {
    it(`is within 0.2 of the exact expected number of rounds in ${mode} mode`, () => {
      const model = { mode, n: 700, fanOut: 1, loss: 0 };
      expect(expectedRounds(model, model.n)).to.be.closeTo(meanOf(roundsToInformAll(model)), 0.2);
    });
  }
});
