import { expect } from 'chai';
import { describe, it } from 'mocha';
import { HistoryWriter } from '../../../../../pkg/maelstrom/workbench/history-writer.ts';
import { lowRateWarning } from '../../../../../pkg/maelstrom/workbench/report/rate-warning.ts';
import { expectMentions } from '../../../../support/facts.ts';

/** Builds a history of echo operations at a steady rate for 10 s, followed much later by a final read. */
function historyOf(perSecond: number) {
  const writer = new HistoryWriter();
  for (let i = 0; i <= 10 * perSecond; i++) {
    const ms = (i * 1000) / perSecond;
    writer.add({ process: 0, type: 'invoke', f: 'echo', value: i }, ms);
    writer.add({ process: 0, type: 'ok', f: 'echo', value: i }, ms);
  }
  writer.add({ process: 0, type: 'invoke', f: 'read', value: null, final: true }, 60_000);
  return writer.history;
}

describe('lowRateWarning', () => {
  it('suggests higher concurrency when the actual rate is well below the requested rate', () => {
    const settings = { rate: 500, concurrency: 25 };
    expectMentions(
      lowRateWarning(historyOf(300), settings) ?? '',
      300,
      500,
      25,
      '--concurrency 50',
    );
    expect(lowRateWarning(historyOf(460), settings)).to.equal(undefined);
  });

  it("doesn't warn when there are too few operations to judge the rate", () => {
    expect(lowRateWarning(historyOf(20), { rate: 50, concurrency: 5 })).to.equal(undefined);
    expect(lowRateWarning([], { rate: 1000, concurrency: 5 })).to.equal(undefined);
  });
});
