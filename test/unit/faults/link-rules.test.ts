import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis, nodeId } from '../../../pkg/core/ids.ts';
import { Random } from '../../../pkg/core/random.ts';
import {
  applyLinkRules,
  linkRules,
  meanDelay,
  type Copies,
  type LinkRule,
  type DelayDistribution,
  type NetworkFaults,
} from '../../../pkg/faults/link-rules.ts';

const MESSAGES = 20_000;
const NONE: NetworkFaults = {
  delay: { kind: 'constant', ms: 0 },
  loss: 0,
  duplicate: 0,
  reorder: 0,
};

/** Sends `count` messages over one link, and returns the delays of each message's delivered copies. */
function verdicts(
  faults: Partial<NetworkFaults>,
  { count = MESSAGES, from = 'n1', to = 'n2', seed = 1 } = {},
): Copies[] {
  const link = { from: nodeId(from), to: nodeId(to) };
  const rules = linkRules({ ...NONE, ...faults }, Random.fromSeed(seed), link);
  return Array.from({ length: count }, (_, now) => applyLinkRules(rules, millis(now), {}));
}

const lengths = (faults: Partial<NetworkFaults>): number[] =>
  verdicts(faults, { count: 500 }).map(({ length }) => length);

const shareOf = (copies: readonly Copies[], test: (copies: Copies) => boolean): number =>
  copies.filter(test).length / copies.length;

const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

describe('link rules', () => {
  it('deliver every message immediately when there are no faults', () => {
    const link = { from: nodeId('n1'), to: nodeId('n2') };
    expect(linkRules(NONE, Random.fromSeed(1), link)).to.deep.equal([]);
    expect(verdicts({}, { count: 3 })).to.deep.equal([[0], [0], [0]]);
  });

  it('drop the configured fraction of messages', () => {
    const copies = verdicts({ loss: 0.3 });
    // The standard error is sqrt(0.3 * 0.7 / 20000) = 0.0032. We allow 0.02, which is about six standard errors.
    expect(shareOf(copies, ({ length }) => length === 0)).to.be.within(0.28, 0.32);
    expect(copies.every(({ length }) => length <= 1)).to.equal(true);
  });

  it('duplicate the configured fraction of messages', () => {
    const copies = verdicts({ duplicate: 0.2 });
    // The standard error is sqrt(0.2 * 0.8 / 20000) = 0.0028. We allow six standard errors, or 0.017.
    expect(shareOf(copies, ({ length }) => length === 2)).to.be.within(0.183, 0.217);
    expect(copies.every((holds) => holds.length > 0 && holds.every((hold) => hold === 0))).to.equal(
      true,
    );
    expect(shareOf(verdicts({ duplicate: 1 }), ({ length }) => length === 2)).to.equal(1);
  });

  it('apply a constant delay to every message', () => {
    const copies = verdicts({ delay: { kind: 'constant', ms: 5 } }, { count: 100 });
    expect(new Set(copies.flat())).to.deep.equal(new Set([5]));
  });

  it('sample uniform delays between min and max', () => {
    const delays = verdicts({ delay: { kind: 'uniform', min: 2, max: 8 } }).flat();
    // The smallest and largest delays should be within 0.01 of the bounds. The chance that all 20000 samples miss a
    // given bound by more is (1 - 0.01 / 6)^20000 = 3e-15.
    expect(Math.min(...delays)).to.be.within(2, 2.01);
    expect(Math.max(...delays)).to.be.within(7.99, 8);
    // The mean is 5, and the standard error is 6 / sqrt(12 * 20000) = 0.0122. We allow six standard errors, or 0.074.
    expect(mean(delays)).to.be.within(4.926, 5.074);
  });

  it('sample exponential delays with the configured mean', () => {
    const delays = verdicts({ delay: { kind: 'exponential', mean: 10 } }).flat();
    // The standard error is 10 / sqrt(20000) = 0.071. We allow six standard errors, or 0.43.
    expect(mean(delays)).to.be.within(9.57, 10.43);
    // P(delay > 20) = e^-2 = 0.1353, with standard error 0.0024. We allow roughly 0.015, which is about six standard
    // errors.
    const late = delays.filter((delay) => delay > 20).length / delays.length;
    expect(late).to.be.within(0.12, 0.15);
    expect(Math.min(...delays)).to.be.at.least(0);
  });

  it("delay messages according to the sender's and receiver's regions", () => {
    const regionOf = { n1: 0, n2: 1, n3: 1 };
    const delay = {
      kind: 'regional',
      ms: [
        [1, 40],
        [70, 2],
      ],
      jitter: 0,
      regionOf,
    } as const;
    const between = (from: string, to: string, jitter = 0): number[] =>
      verdicts({ delay: { ...delay, jitter } }, { count: 1000, from, to }).flat();
    expect(new Set(between('n1', 'n2'))).to.deep.equal(new Set([40]));
    expect(new Set(between('n2', 'n1'))).to.deep.equal(new Set([70]));
    expect(new Set(between('n2', 'n3'))).to.deep.equal(new Set([2]));
    // With 20% jitter, delays are uniform from 70 to 84 ms. The chance that none of 1000 samples falls within 0.5 of a
    // given bound is (1 - 0.5 / 14)^1000 = 2e-16.
    const drawn = between('n2', 'n1', 0.2);
    expect(Math.min(...drawn)).to.be.within(70, 70.5);
    expect(Math.max(...drawn)).to.be.within(83.5, 84);
  });

  it('reorder messages by holding some for up to 10 ms plus twice the delay', () => {
    const held = verdicts({ reorder: 0.25, delay: { kind: 'constant', ms: 5 } })
      .flat()
      .map((hold) => hold - 5)
      .filter((hold) => hold !== 0);
    // The standard error is sqrt(0.25 * 0.75 / 20000) = 0.0031. We allow 0.019, which is about six standard errors.
    expect(held.length / MESSAGES).to.be.within(0.231, 0.269);
    expect(Math.min(...held)).to.be.within(0, 0.1);
    expect(Math.max(...held)).to.be.within(19.9, 20);
    const plain = verdicts({ reorder: 1 }).flat();
    expect(Math.max(...plain)).to.be.within(9.9, 10);
  });

  it('delay each copy of a duplicated message independently', () => {
    const copies = verdicts({ duplicate: 1, delay: { kind: 'uniform', min: 0, max: 9 } });
    expect(copies.every(([first, second]) => first !== second)).to.equal(true);
  });

  it('drop and duplicate the same messages regardless of which other faults are enabled', () => {
    const others: Partial<NetworkFaults> = {
      delay: { kind: 'exponential', mean: 3 },
      reorder: 0.5,
    };
    expect(lengths({ ...others, loss: 0.3 })).to.deep.equal(lengths({ loss: 0.3 }));
    expect(lengths({ ...others, duplicate: 0.3 })).to.deep.equal(lengths({ duplicate: 0.3 }));
    const lost = lengths({ loss: 0.3 }).map((length) => length === 0);
    const both = lengths({ loss: 0.3, duplicate: 0.3 });
    expect(both.map((length) => length === 0)).to.deep.equal(lost);
  });

  const DELAYS: readonly DelayDistribution[] = [
    { kind: 'uniform', min: 0, max: 9 },
    { kind: 'exponential', mean: 9 },
  ];
  for (const delay of DELAYS) {
    it(`give a message the same ${delay.kind} delay even if earlier messages are lost or duplicated`, () => {
      for (const reorder of [0, 0.5]) {
        const plain = verdicts({ delay, reorder }, { count: 500 });
        const faulty = verdicts({ delay, reorder, loss: 0.3, duplicate: 0.3 }, { count: 500 });
        const kept = faulty.map(([first], index) => (first === undefined ? [] : plain[index]));
        expect(faulty.map((holds) => holds.slice(0, 1))).to.deep.equal(kept);
      }
    });
  }

  it('give each directed link its own random stream, which is reproducible from the seed', () => {
    const delay: DelayDistribution = { kind: 'uniform', min: 0, max: 9 };
    const of = (from: string, to: string, seed = 1): number[] =>
      verdicts({ delay }, { count: 20, from, to, seed }).flat();
    const links = [of('n1', 'n2'), of('n2', 'n1'), of('n1', 'n3'), of('n3', 'n2')];
    expect(new Set(links.flat()).size).to.equal(80);
    expect(of('n1', 'n2')).to.deep.equal(links[0]);
    expect(of('n1', 'n2', 2)).to.not.deep.equal(links[0]);
  });
});

describe('applyLinkRules', () => {
  it("applies the rules in order, and passes each rule's output to the next", () => {
    const asked: unknown[] = [];
    const rule = (name: string, result: number[]): LinkRule => ({
      apply: (copies: Copies, now: number): Copies => {
        asked.push([name, copies, now]);
        return result.map(millis);
      },
    });
    expect(applyLinkRules([rule('a', [3, 4]), rule('b', [7])], millis(12), {})).to.deep.equal([7]);
    expect(asked).to.deep.equal([
      ['a', [0], 12],
      ['b', [3, 4], 12],
    ]);
  });
});

describe('meanDelay', () => {
  const cases: readonly [DelayDistribution, number][] = [
    [{ kind: 'constant', ms: 4 }, 4],
    [{ kind: 'uniform', min: 2, max: 9 }, 5.5],
    [{ kind: 'exponential', mean: 7 }, 7],
  ];
  for (const [distribution, want] of cases) {
    it(`returns ${want} for ${JSON.stringify(distribution)}`, () => {
      expect(meanDelay(distribution)).to.equal(want);
    });
  }
});
