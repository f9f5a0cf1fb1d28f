import { expect } from 'chai';
import { describe, it } from 'mocha';
import { REFERENCE_MS, timeReport } from './time-report.ts';

/** Reports on tests that take 1, 4, and 6 s on the reference machine. */
function reportOn(slowdown: number, benchmarks = [1, 1, 1]) {
  const times = [1, 4, 6].map((seconds, i) => ({
    cpuSeconds: seconds * slowdown,
    elapsedSeconds: 100,
    benchmarkMs: REFERENCE_MS * slowdown * benchmarks[i]!,
    file: `test/${i === 0 ? 'unit' : 'sim'}/a.test.ts`,
    title: `takes ${seconds}`,
  }));
  return timeReport(times).join('\n');
}

describe("the report of the tests' CPU time", () => {
  for (const slowdown of [0.5, 1, 3])
    it(`lists the same test on a machine that takes ${slowdown} times as long`, () => {
      expect(reportOn(slowdown).match(/takes \d/g)).to.deep.equal(['takes 6']);
    });

  it("isn't misled by one slow benchmark", () => {
    expect(reportOn(1, [1, 1, 10])).to.equal(reportOn(1));
  });

  it('adds up each folder', () => {
    expect(reportOn(1)).to.match(/10 s +test\/sim\n +1 s +test\/unit/);
  });
});
