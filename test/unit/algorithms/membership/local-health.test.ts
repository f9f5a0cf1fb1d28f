import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis } from '../../../../pkg/core/ids.ts';
import { MembershipEffects } from '../../../../pkg/algorithms/membership/effects.ts';
import { LocalHealth } from '../../../../pkg/algorithms/membership/local-health.ts';
import { MEMBERSHIP_DEFAULTS } from '../../../../pkg/algorithms/membership/settings.ts';

function healthOf() {
  const effects = new MembershipEffects();
  effects.begin(millis(0));
  return { effects, health: new LocalHealth(effects, MEMBERSHIP_DEFAULTS) };
}

describe('LocalHealth', () => {
  it('clamps the score between 0 and 8, and emits an event for each change', () => {
    const { effects, health } = healthOf();
    for (const points of [-1, 3, 20, -1, -20]) health.add(points);
    const scores = effects.take().map((effect) => effect.kind === 'emit' && effect.fact);
    expect(scores).to.deep.equal([3, 8, 7, 0].map((score) => ({ kind: 'health', score })));
  });

  it('multiplies timeouts by score + 1', () => {
    const { health } = healthOf();
    expect(health.scale(100)).to.equal(100);
    health.add(8);
    expect(health.scale(100)).to.equal(900);
  });

  it('adds up to 2 to the score each time a timer fires at least lagMs late', () => {
    const { health } = healthOf();
    const { lagMs } = MEMBERSHIP_DEFAULTS;
    expect(health.recordLateness(lagMs - 1)).to.equal(false);
    expect(health.score).to.equal(0);
    expect(health.recordLateness(lagMs)).to.equal(true);
    expect(health.score).to.equal(1);
    health.recordLateness(100 * lagMs);
    expect(health.score).to.equal(3);
  });
});
