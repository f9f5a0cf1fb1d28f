import { expect } from 'chai';
import { describe, it } from 'mocha';
import { PacedClock } from '../../../../pkg/services/groups/paced-clock.ts';

describe('PacedClock', () => {
  it('keeps real time in a small group, however late its timers are', () => {
    const clock = new PacedClock();
    clock.recordLag(5000, 8);
    expect([clock.now(1000), clock.sleepMs(250)]).to.deep.equal([1000, 250]);
  });

  it('slows down in proportion to an overloaded group, and then recovers', () => {
    const clock = new PacedClock();
    clock.recordLag(5000, 80);
    expect(clock.now(1000)).to.be.closeTo(100, 0.001);
    const recovered = clock.now(20_000);
    expect(clock.now(21_000) - recovered).to.equal(1000);
  });
});
