import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { millis } from '../../../pkg/core/ids.ts';
import { WallClock } from '../../../pkg/net/wall-clock.ts';

const DAY_MS = 86_400_000;

/** The longest delay that Node's timers accept. */
const LONGEST_MS = 2 ** 31 - 1;

const never = (): void => expect.fail('a canceled timer fired');

describe('WallClock', () => {
  const { setTimeout: realSet, clearTimeout: realClear } = globalThis;
  let waited = 0;
  /** Running timers, oldest first. */
  let timers: { ms: number; callback: () => void }[] = [];

  beforeEach(() => {
    timers = [];
    waited = 0;
    performance.now = () => waited;
    const set = (callback: () => void, ms: number): object => {
      const timer = { ms, callback };
      timers.push(timer);
      return timer;
    };
    const clear = (timer: object): void => {
      timers = timers.filter((each) => each !== timer);
    };
    Object.assign(globalThis, { setTimeout: set, clearTimeout: clear });
  });
  afterEach(() => {
    Reflect.deleteProperty(performance, 'now');
    Object.assign(globalThis, { setTimeout: realSet, clearTimeout: realClear });
  });

  it("supports delays longer than Node's maximum timer delay", () => {
    let called = 0;
    new WallClock().after(millis(60 * DAY_MS), () => {
      called += 1;
    });
    for (let timer = timers.shift(); timer !== undefined; timer = timers.shift()) {
      expect(called).to.equal(0);
      expect(timer.ms).to.be.at.most(LONGEST_MS);
      waited += timer.ms;
      timer.callback();
    }
    expect({ called, waited }).to.deep.equal({ called: 1, waited: 60 * DAY_MS });
  });

  it('sets a new timer for the remaining time if the Node.js timer fires early', () => {
    new WallClock().after(millis(10.5), never);
    waited = 10;
    timers.shift()?.callback();
    expect(timers.map(({ ms }) => ms)).to.deep.equal([0.5]);
  });

  it('can cancel a 60-day delay either before or after the first of its chained timers fires', () => {
    const clock = new WallClock();
    clock.after(millis(60 * DAY_MS), never)();
    expect(timers).to.deep.equal([]);
    const cancel = clock.after(millis(60 * DAY_MS), never);
    timers.shift()?.callback();
    cancel();
    expect(timers).to.deep.equal([]);
  });
});
