import { expect } from 'chai';
import { describe, it } from 'mocha';
import { outcomeOf, percentile, sendsOf } from './gossip-figures.ts';
import { numberOf, textOf, type Report } from './gossip-member.ts';

const SCHEDULE = { from: 1000, everyMs: 20, first: 7, count: 3, origins: 2 };

describe('textOf', () => {
  it('returns a 256-character payload that encodes the message number', () => {
    expect(textOf(1234)).to.have.length(256);
    expect(numberOf(textOf(1234))).to.equal(1234);
  });
});

describe('sendsOf', () => {
  it('schedules one message per interval, rotating through the senders', () => {
    expect([...sendsOf(SCHEDULE)]).to.deep.equal([
      [
        0,
        [
          { k: 7, at: 1000 },
          { k: 9, at: 1040 },
        ],
      ],
      [1, [{ k: 8, at: 1020 }]],
    ]);
  });
});

describe('outcomeOf', () => {
  it('measures the time from the scheduled send to the last delivery', () => {
    const { lastMs, coverage } = outcomeOf(SCHEDULE, [
      member({
        heard: [[8, 1024]],
      }),
      member({
        heard: [
          [7, 1003],
          [9, 1050],
        ],
      }),
      member({
        heard: [
          [8, 1023],
          [7, 1002],
          [9, 1049],
        ],
      }),
    ]);
    expect(lastMs).to.deep.equal([3, 4, 10]);
    expect(coverage).to.equal(1);
  });

  it('counts deliveries but reports no latency for a message that reached only some members', () => {
    const { lastMs, coverage, deliveries } = outcomeOf(SCHEDULE, [
      member({}),
      member({ heard: [[7, 1003]] }),
      member({ heard: [[8, 1023]] }),
    ]);
    expect(lastMs).to.deep.equal([]);
    expect(deliveries).to.equal(2);
    expect(coverage).to.equal(2 / 6);
  });

  it('counts duplicates separately, and ignores self-deliveries and unscheduled messages', () => {
    const { coverage, doubled } = outcomeOf(SCHEDULE, [
      member({
        heard: [
          [7, 1000],
          [9, 1040],
          [8, 1021],
          [8, 1022],
          [6, 999],
          [10, 1080],
        ],
      }),
      member({}),
    ]);
    expect(coverage).to.equal(1 / 3);
    expect(doubled).to.equal(1);
  });
});

describe('percentile', () => {
  const cases = [
    { values: [3], percent: 50, want: 3 },
    { values: [10, 9, 100, 1], percent: 50, want: 9 },
    { values: [10, 9, 100, 1], percent: 51, want: 10 },
    { values: Array.from({ length: 100 }, (_, i) => 100 - i), percent: 99, want: 99 },
    { values: [5, 7], percent: 100, want: 7 },
  ];
  for (const { values, percent, want } of cases) {
    it(`returns ${want} as the p${percent} of a sample of size ${values.length}`, () => {
      expect(percentile(values, percent)).to.equal(want);
    });
  }

  it('returns NaN for an empty sample', () => {
    expect(Number.isNaN(percentile([], 50))).to.equal(true);
  });
});

function member(report: Partial<Report>): Report {
  return { heard: [], payloads: 0, cpuMs: 0, sights: [], ...report };
}
