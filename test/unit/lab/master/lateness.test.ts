import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Lateness } from '../../../../pkg/lab/master/lateness.ts';

describe('Lateness', () => {
  for (const [what, scheduledMs, runsAt, overtakenMs] of [
    ['was scheduled well before it', 899, 1500, 101],
    ['was in a race with it', 900, 1500, 0],
    ['was still late just before it', 300, 801, 700],
    ['had finished', 300, 800, 0],
  ] as const) {
    it(`finds that a fault overtook ${overtakenMs} ms of work that ${what}`, () => {
      const lateness = new Lateness();
      lateness.addFault(1000);
      lateness.addLateWork({ scheduledMs, runsAt, isSaturated: false });
      expect(lateness.summary(undefined)).to.include({ overtakenMs, isSaturated: false });
    });
  }

  for (const [what, resultMs, latestMs, endErrorMs] of [
    ['is as late as the other work', 300, 300, 0],
    ['overtakes the other work', 1000, 1000, 700],
    ['is overtaken by a timer', 300, 900, 600],
  ] as const) {
    it(`finds an error of ${endErrorMs} ms if the last decision ${what}`, () => {
      const lateness = new Lateness();
      lateness.addLateWork({ scheduledMs: 300, runsAt: 1000, isSaturated: false });
      lateness.addDone({ resultMs, latestMs });
      expect(lateness.summary(1000)).to.include({ endErrorMs });
    });
  }

  it("doesn't let an earlier burst of work explain later lag", () => {
    const lateness = new Lateness();
    lateness.addLateWork({ scheduledMs: 0, runsAt: 500, isSaturated: true });
    lateness.addFault(400);
    expect(lateness.summary(undefined).isSaturated).to.equal(true);
    lateness.addLateWork({ scheduledMs: 1000, runsAt: 3000, isSaturated: false });
    lateness.addFault(2000);
    expect(lateness.summary(undefined).isSaturated).to.equal(false);
  });
});
