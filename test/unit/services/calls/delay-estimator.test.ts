import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis, nodeId } from '../../../../pkg/core/ids.ts';
import { DelayEstimator } from '../../../../pkg/services/calls/delay-estimator.ts';

const [ANNA, BEN] = [nodeId('anna'), nodeId('ben')];

/** The clock of the peer `ANNA` started 5 s after this node's clock, so this node's clock is 5 s ahead. */
const AHEAD_MS = 5000;

describe('DelayEstimator', () => {
  it('measures delay relative to the fastest message, regardless of clock offset', () => {
    const waits = new DelayEstimator();
    const arrive = (sentAt: number, tookMs: number): number =>
      waits.estimate(ANNA, sentAt, millis(sentAt + AHEAD_MS + tookMs));
    expect(arrive(0, 3)).to.equal(0);
    expect(arrive(10, 1)).to.equal(0);
    expect(arrive(20, 8001)).to.be.closeTo(8000, 1);
    expect(arrive(9000, 1)).to.equal(0);
  });

  it("doesn't mistake gradual clock drift for delay", () => {
    const waits = new DelayEstimator();
    const hours = [0, 1, 2, 3, 4].map((hour) => hour * 3_600_000);
    const found = hours.map((at) => waits.estimate(ANNA, at, millis(at * 1.00005)));
    expect(found).to.deep.equal([0, 0, 0, 0, 0]);
  });

  it('keeps a separate baseline for each peer and resets it on forget()', () => {
    const waits = new DelayEstimator();
    waits.estimate(ANNA, 9000, millis(9000));
    expect(waits.estimate(BEN, 0, millis(9000))).to.equal(0);
    waits.forget(ANNA);
    expect(waits.estimate(ANNA, 0, millis(9500))).to.equal(0);
  });
});
