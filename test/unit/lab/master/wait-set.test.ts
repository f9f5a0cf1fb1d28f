import { expect } from 'chai';
import { describe, it } from 'mocha';
import { RunEnded, WaitSet } from '../../../../pkg/lab/master/wait-set.ts';
import { expectMentions } from '../../../support/facts.ts';
import { FakeClock } from '../../../support/fakes.ts';

const LONG_MS = 60_000;

/** Returns the reason that a wait failed, or 'reached' if it succeeded. */
function failed(wait: Promise<void>): Promise<unknown> {
  return wait.then(
    () => 'reached',
    (error: unknown) => (error instanceof RunEnded ? error.message : error),
  );
}

describe('WaitSet', () => {
  const clock = new FakeClock();

  it('resolves immediately when the condition already holds', async () => {
    expect(await new WaitSet(clock).within(0, () => true)).to.equal(true);
  });

  it('wakes only the waiters whose conditions hold', async () => {
    const waiting = new WaitSet(clock);
    const woken: string[] = [];
    let count = 0;
    const wait = (name: string, target: number): Promise<unknown> =>
      waiting
        .within(LONG_MS, () => count >= target)
        .then((reached) => woken.push(name, `${reached}`));
    const [one, two] = [wait('one', 1), wait('two', 2)];
    waiting.recheck();
    count = 1;
    waiting.recheck();
    await one;
    expect(woken).to.deep.equal(['one', 'true']);
    count = 2;
    waiting.recheck();
    await two;
    expect(woken).to.deep.equal(['one', 'true', 'two', 'true']);
  });

  it('reevaluates a condition only when recheck() is called, and stops once the condition holds', async () => {
    const waiting = new WaitSet(clock);
    let looked = 0;
    const done = waiting.within(LONG_MS, () => ++looked > 1);
    expect(looked).to.equal(1);
    waiting.recheck();
    await done;
    waiting.recheck();
    expect(looked).to.equal(2);
  });

  it('resolves within() to false on timeout and stops evaluating the condition', async () => {
    const waiting = new WaitSet(clock);
    let looked = 0;
    const reached = waiting.within(1, () => {
      looked += 1;
      return false;
    });
    clock.advance(1);
    expect(await reached).to.equal(false);
    waiting.recheck();
    expect(looked).to.equal(1);
  });

  it('rejects until() with what it was waiting for on timeout, or with the first reason passed to abort()', async () => {
    const waiting = new WaitSet(clock);
    const inVain = waiting.until(
      () => false,
      1,
      () => 'n3 to join',
    );
    clock.advance(1);
    expectMentions(String(await failed(inVain)), 1, 'n3 to join');
    const calledOff = waiting.until(
      () => false,
      LONG_MS,
      () => 'ever',
    );
    waiting.abort('interrupted');
    waiting.abort('too late');
    expect(await failed(calledOff)).to.equal('interrupted');
  });
});
