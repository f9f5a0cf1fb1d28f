import { expect } from 'chai';
import { describe, it } from 'mocha';
import * as fc from 'fast-check';
import {
  IDS_MAX,
  asIdSpans,
  namesIn,
  spansCover,
  spansOf,
} from '../../../../../pkg/algorithms/gossip/reliable/id-spans.ts';
import { rumorId } from '../../../../../pkg/algorithms/gossip/rumor.ts';

const names = fc.array(
  fc.record({
    origin: fc.constantFrom('n1', 'n2', '10.0.0.1:80:x'),
    counter: fc.integer({ min: 1, max: 30 }),
  }),
);

describe('spansOf', () => {
  it('covers exactly the given IDs, without duplicates', async () => {
    await fc.assert(
      fc.property(names, (some) => {
        const wanted = [...new Set(some.map(rumorId))].toSorted();
        expect(Array.from(namesIn(spansOf(some)), rumorId).toSorted()).to.deep.equal(wanted);
      }),
    );
  });

  it('encodes each run of consecutive counters as its first and last values', () => {
    const counters = [3, 1, 2, 7, 2];
    const spans = spansOf(counters.map((counter) => ({ origin: 'n1', counter })));
    expect(spans).to.deep.equal([{ origin: 'n1', runs: [1, 3, 7, 7] }]);
  });
});

describe('spansCover', () => {
  it('returns whether one list of spans contains every ID in another', async () => {
    const counts = { yes: 0, no: 0 };
    await fc.assert(
      fc.property(names, names, fc.boolean(), (some, others, added) => {
        const whole = added ? [...some, ...others] : some;
        const ids = new Set(whole.map(rumorId));
        const expected = others.every((name) => ids.has(rumorId(name)));
        counts[expected ? 'yes' : 'no'] += 1;
        expect(spansCover(spansOf(whole), spansOf(others))).to.equal(expected);
      }),
    );
    expect(counts.yes).to.be.above(10);
    expect(counts.no).to.be.above(10);
  });
});

describe('asIdSpans', () => {
  it('accepts the output of spansOf() unchanged', async () => {
    await fc.assert(
      fc.property(names, (some) => {
        expect(asIdSpans(spansOf(some), 'ids')).to.deep.equal(spansOf(some));
      }),
    );
  });

  for (const [what, value] of [
    ["a value that isn't an array", {}],
    ['an odd number of range endpoints', [{ origin: 'n1', runs: [1] }]],
    ['a reversed range', [{ origin: 'n1', runs: [2, 1] }]],
    ['overlapping ranges', [{ origin: 'n1', runs: [1, 3, 3, 4] }]],
    ['a counter of 0', [{ origin: 'n1', runs: [0, 1] }]],
    ['a fractional counter', [{ origin: 'n1', runs: [1, 1.5] }]],
    ['an invalid origin', [{ origin: 'n 1', runs: [1, 1] }]],
    ["a counter that's too large", [{ origin: 'n1', runs: [1e15, 1e15] }]],
    ['a span with more than IDS_MAX IDs', [{ origin: 'n1', runs: [1, IDS_MAX + 1] }]],
    [
      'spans with more than IDS_MAX IDs in total',
      [
        { origin: 'n1', runs: [1, IDS_MAX] },
        { origin: 'n2', runs: [1, 1] },
      ],
    ],
  ] as const) {
    it(`rejects ${what}`, () => {
      expect(() => asIdSpans(value, 'ids'))
        .to.throw('ids')
        .with.property('code', 'ERR_BAD_SHAPE');
    });
  }
});
