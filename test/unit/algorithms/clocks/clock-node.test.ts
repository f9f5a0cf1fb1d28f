/** Tests clock synchronization without a network: the midpoint rule, its proven bounds, and a single node. */
import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import {
  skewLowerBound,
  requiredPeriodMs,
  requiredWaitMs,
  roundBounds,
  steadyBound,
  type ClockSetting,
} from '../../../../pkg/algorithms/clocks/bounds.ts';
import {
  ClockNode,
  parseClockMessage,
  type ClockMessage,
  faultTolerantMidpoint,
} from '../../../../pkg/algorithms/clocks/clock-node.ts';
import { TwoFacedClock } from '../../../../pkg/algorithms/clocks/two-faced.ts';
import { millis, nodeId } from '../../../../pkg/core/ids.ts';
import type { Effect, Fact } from '../../../../pkg/core/process.ts';
import { InvariantError } from '../../../../pkg/core/errors.ts';
import { clocksPlan } from '../../../support/agreement/clocks.ts';

const [n1, n2, n3, n4] = [nodeId('n1'), nodeId('n2'), nodeId('n3'), nodeId('n4')];

describe('faultTolerantMidpoint', () => {
  const table: readonly { name: string; given: [number[], number]; want: number }[] = [
    { name: 'returns the midpoint of the extremes when f = 0', given: [[9, 1, 2], 0], want: 5 },
    { name: 'drops one value from each end when f = 1', given: [[0, -100, 10, 1e9], 1], want: 5 },
    {
      name: 'drops two values from each end when f = 2',
      given: [[7, -9, -8, 1, 3, 99, 98], 2],
      want: 4,
    },
    {
      name: 'returns the remaining value when trimming leaves only one',
      given: [[5, -1, 8], 1],
      want: 5,
    },
    {
      name: 'returns the common value when all values are equal',
      given: [[2, 2, 2, 2], 1],
      want: 2,
    },
  ];
  for (const { name, given, want } of table) {
    it(name, () => expect(faultTolerantMidpoint(...given)).to.equal(want));
  }

  it('throws when trimming leaves no values', () => {
    expect(() => faultTolerantMidpoint([1, 2], 1)).to.throw(InvariantError);
  });

  // Generates n > 3f nodes. Readings of honest clocks are off by at most 1, and Byzantine readings are arbitrary.
  const scene = fc.integer({ min: 0, max: 3 }).chain((f) => {
    const [value, error] = [
      fc.double({ min: -50, max: 50, noNaN: true }),
      fc.double({ min: -1, max: 1, noNaN: true }),
    ];
    const lie = fc.double({ min: -1e6, max: 1e6, noNaN: true });
    const view = (n: number) =>
      fc.record({
        errors: fc.array(error, { minLength: n - f, maxLength: n - f }),
        lies: fc.array(lie, { minLength: f, maxLength: f }),
      });
    return fc.integer({ min: 3 * f + 1, max: 3 * f + 4 }).chain((n) =>
      fc.record({
        f: fc.constant(f),
        truth: fc.array(value, { minLength: n - f, maxLength: n - f }),
        views: fc.tuple(view(n), view(n)),
      }),
    );
  });

  it('stays in the honest range and halves the spread, apart from clock reading errors', async () => {
    await fc.assert(
      fc.property(scene, ({ f, truth, views }) => {
        const [low, high] = [Math.min(...truth), Math.max(...truth)];
        const [a, b] = views.map(({ errors, lies }) =>
          faultTolerantMidpoint([...truth.map((x, i) => x + (errors[i] ?? 0)), ...lies], f),
        );
        if (a === undefined || b === undefined) return;
        for (const y of [a, b]) expect(y).to.be.within(low - 1 - 1e-9, high + 1 + 1e-9);
        const left = f === 0 ? 0 : (high - low) / 2;
        expect(Math.abs(a - b)).to.be.at.most(left + 2 + 1e-9);
      }),
      { seed: 1, numRuns: 1000 },
    );
  });

  it('makes no progress when n = 3f and a Byzantine node equivocates', () => {
    // Neither node adjusts its clock. The first line shows the offsets seen by the node that's 10 ahead, and the second
    // shows those seen by the node that's behind.
    expect(faultTolerantMidpoint([0, -10, 99], 1)).to.equal(0);
    expect(faultTolerantMidpoint([0, 10, -99], 1)).to.equal(0);
  });
});

describe('clock synchronization bounds', () => {
  const perfect: ClockSetting = {
    f: 1,
    periodMs: 1000,
    drift: 0,
    delay: { minMs: 2, maxMs: 6 },
    spreadMs: 100,
  };

  it("halve the spread and add twice the delay uncertainty each round when clocks don't drift", () => {
    // The delay uncertainty is (6 - 2) / 2 = 2 ms, so each round's spread is half the previous one plus 4 ms. While the
    // spread is large, the skew is the spread plus 2 ms.
    const bounds = roundBounds(perfect, 4);
    expect(bounds.map(({ apartMs }) => apartMs)).to.deep.equal([100, 54, 31, 19.5]);
    expect(bounds.map(({ skewMs }) => skewMs)).to.deep.equal([102, 56, 33, 21.5]);
    expect(bounds.map(({ rateMs }) => rateMs)).to.deep.equal([2, 2, 2, 2]);
  });

  it('settle at about 4 * delay uncertainty + 4 * drift * period', () => {
    expect(steadyBound(perfect).apartMs).to.equal(8);
    const drifting = { ...perfect, drift: 1e-4 };
    expect(steadyBound(drifting).apartMs).to.be.closeTo(4 * 2 + 4 * 1e-4 * 1000, 0.01);
    const [first] = roundBounds({ ...drifting, spreadMs: 0 }, 1);
    // The clocks start out equal, but they drift apart for one period before round 0.
    expect(first?.apartMs).to.be.closeTo(2 * 1e-4 * 1000, 0.001);
  });

  it('converge to the steady-state bound from above and below', () => {
    for (const spreadMs of [0, 500]) {
      const setting = { ...perfect, drift: 0.001, spreadMs };
      const last = roundBounds(setting, 60).at(-1);
      expect(last?.apartMs).to.be.closeTo(steadyBound(setting).apartMs, 1e-9);
    }
  });

  it('eliminate the initial spread in one round when f = 0', () => {
    const [, second] = roundBounds({ ...perfect, f: 0 }, 2);
    expect(second?.apartMs).to.equal(4);
  });

  it('determine the minimum time to wait for ticks and the minimum period between rounds', () => {
    expect(requiredWaitMs(perfect)).to.equal(106);
    // The slowest clock starts 100 ms late, waits 106 ms, and is corrected by at most 102 ms.
    expect(requiredPeriodMs(perfect)).to.equal(100 + 106 + 102);
    expect(requiredPeriodMs({ ...perfect, drift: 0.2 })).to.equal(Infinity);
  });

  it('give u(1 - 1/n) as the lowest achievable skew when message delays vary by u', () => {
    expect(skewLowerBound(perfect, 4)).to.equal(3);
    // The proven upper bound must not be below the lower bound.
    expect(steadyBound(perfect).apartMs).to.be.above(skewLowerBound(perfect, 1000));
  });
});

describe('parseClockMessage', () => {
  it('accepts only a "tick" message with a valid round number', () => {
    expect(parseClockMessage({ kind: 'tick', round: 3, more: 1 })).to.deep.equal({
      kind: 'tick',
      round: 3,
    });
    const others = [null, 3, {}, { kind: 'tick' }, { kind: 'tock', round: 1 }];
    const rounds = [-1, 0.5, '1', NaN].map((round) => ({ kind: 'tick', round }));
    for (const body of [...others, ...rounds]) {
      expect(parseClockMessage(body), JSON.stringify(body)).to.equal(undefined);
    }
  });
});

type Effects = readonly Effect<ClockMessage>[];

const facts = (effects: Effects): Fact[] =>
  effects.flatMap((effect) => (effect.kind === 'emit' ? [effect.fact] : []));
const timers = (effects: Effects): (readonly [string, number])[] =>
  effects.flatMap((effect) =>
    effect.kind === 'setTimer' ? [[effect.timer, effect.afterMs] as const] : [],
  );
const receivers = (effects: Effects): string[] =>
  effects.flatMap((effect) => (effect.kind === 'send' ? [effect.to] : []));
const timer = (name: string) => ({ kind: 'timer', timer: name }) as const;
const tick = (from: typeof n1, round: number) =>
  ({ kind: 'message', from, body: { kind: 'tick', round } }) as const;

describe('a node that synchronizes its clock', () => {
  // n1's logical clock is 50 ms ahead of its hardware clock. Round 0 starts at logical time 1100, rounds are 1000 ms
  // apart, nodes wait 100 ms for ticks, and the expected message delay is 4 ms.
  const plan = clocksPlan([50, 100, 0, 0]);

  it('schedules rounds by its logical clock, and adjusts that clock based on the ticks it receives', () => {
    const node = new ClockNode(n1, plan);
    const started = node.step({ kind: 'start' }, millis(3));
    expect(facts(started)).to.deep.equal([{ kind: 'clock', local: 3, value: 53 }]);
    expect(timers(started)).to.deep.equal([['round', 1047]]);

    expect(node.step(tick(n2, 0), millis(1004))).to.deep.equal([]);
    const begun = node.step(timer('round'), millis(1050));
    expect(facts(begun)).to.deep.equal([{ kind: 'round', local: 1050, value: 1100, round: 0 }]);
    expect(receivers(begun)).to.deep.equal(['n2', 'n3', 'n4']);
    expect(timers(begun)).to.deep.equal([['adjust', 100]]);

    // A duplicate tick, an early tick, and a tick beyond the last round don't affect this round's adjustment.
    for (const event of [tick(n3, 0), tick(n3, 0), tick(n3, 1), tick(n4, 9)]) {
      node.step(event, millis(1094));
    }
    const adjusted = node.step(timer('adjust'), millis(1150));
    // n2's tick arrived 50 ms early (at logical time 1054 instead of 1104), and n3's was 40 ms late. n4's never
    // arrived, so it counts as arriving at the end of the 100 ms wait.
    const heard = [
      ['n1', 0],
      ['n2', 50],
      ['n3', -40],
      ['n4', -96],
    ];
    // Dropping the lowest and highest offsets leaves -40 and 0, so the clock is adjusted by their midpoint, -20.
    const fact = { kind: 'adjust', local: 1150, value: 1180, round: 0, by: -20, heard };
    expect(facts(adjusted)).to.deep.equal([fact]);
    expect(timers(adjusted)).to.deep.equal([['round', 920]]);
    expect(node.view()).to.include({ round: 1, correction: 30, duplicate: 1, beyond: 1, early: 1 });
  });

  it('applies its latest clock correction to a next-round tick that arrived before the correction', () => {
    const node = new ClockNode(n1, { ...plan, rounds: 2 });
    node.step({ kind: 'start' }, millis(0));
    node.step(timer('round'), millis(1050));
    node.step(tick(n2, 1), millis(1060));
    node.step(timer('adjust'), millis(1150));
    const { correction } = node.view();
    node.step(timer('round'), millis(2100 - Number(correction)));
    const [adjusted] = facts(node.step(timer('adjust'), millis(2200)));
    const estimate = 2100 - Number(correction) + 4 - 1060;
    expect(adjusted?.['heard']).to.deep.include(['n2', estimate]);
  });

  it('stops sending ticks and setting timers after the last round', () => {
    const node = new ClockNode(n1, { ...plan, rounds: 1 });
    node.step({ kind: 'start' }, millis(0));
    node.step(timer('round'), millis(1050));
    node.step(timer('adjust'), millis(1150));
    const ended = node.step(timer('round'), millis(2050));
    expect(facts(ended).map(({ kind, round }) => ({ kind, round }))).to.deep.equal([
      { kind: 'round', round: 1 },
    ]);
    expect([...receivers(ended), ...timers(ended)]).to.deep.equal([]);
  });
});

describe('TwoFacedClock', () => {
  it('sends ticks early to nodes that are ahead and late to the others, without emitting events', () => {
    // n4 is Byzantine. It sends 94 ms early, which is the 100 ms wait for ticks minus the maximum delay. n2's clock is
    // furthest ahead, followed by n1's.
    const plan = clocksPlan([50, 100, 0, 20], { liars: [n4] });
    const liar = new TwoFacedClock(n4, plan);
    const started = liar.step({ kind: 'start' }, millis(0));
    expect(timers(started)).to.deep.equal([
      ['early', 1100 - 20 - 94],
      ['round', 1080],
    ]);
    const early = liar.step(timer('early'), millis(986));
    expect(receivers(early)).to.deep.equal(['n2', 'n1']);
    const begun = liar.step(timer('round'), millis(1080));
    expect(receivers(begun)).to.deep.equal([]);
    expect(facts(begun)).to.deep.equal([]);
    expect(timers(begun)).to.deep.include.members([
      ['late', 94],
      ['early', 1000 - 94],
    ]);
    expect(receivers(liar.step(timer('late'), millis(1174)))).to.deep.equal(['n3']);
  });

  it('redirects its early ticks as it learns which nodes are ahead, and stops after the last round', () => {
    const plan = clocksPlan([50, 100, 0, 20], { liars: [n4], rounds: 1 });
    const liar = new TwoFacedClock(n4, plan);
    liar.step({ kind: 'start' }, millis(0));
    liar.step(timer('round'), millis(1080));
    liar.step(tick(n3, 0), millis(1081));
    liar.step(timer('adjust'), millis(1180));
    expect(receivers(liar.step(timer('early'), millis(1181)))[0]).to.equal('n3');
    expect(liar.step(timer('early'), millis(1182))).to.deep.equal([]);
  });
});
