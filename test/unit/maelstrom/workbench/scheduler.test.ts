import { expect } from 'chai';
import { describe, it } from 'mocha';
import { TaskScheduler } from '../../../../pkg/maelstrom/workbench/scheduler.ts';

describe('TaskScheduler', () => {
  it('runs due tasks in order at their scheduled times and skips canceled tasks', () => {
    const scheduler = new TaskScheduler();
    const done: unknown[] = [];
    scheduler.after(5, () => done.push(['b', scheduler.now]));
    scheduler.after(2, () => {
      done.push(['a', scheduler.now]);
      scheduler.after(1, () => done.push(['c', scheduler.now]));
      scheduler.at(0, () => done.push(['now', scheduler.now]));
    });
    scheduler.after(9, () => done.push(['late', scheduler.now]));
    scheduler.after(4, () => done.push(['never', scheduler.now]))();
    scheduler.advance(6);
    expect(done).to.deep.equal([
      ['a', 2],
      ['now', 2],
      ['c', 3],
      ['b', 5],
    ]);
    expect([scheduler.now, scheduler.nextAt]).to.deep.equal([6, 9]);
  });

  it('limits how far its clock lags behind the current time while it runs overdue tasks', () => {
    const scheduler = new TaskScheduler();
    const times: number[] = [];
    for (const at of [100, 200, 995]) scheduler.at(at, () => times.push(scheduler.now));
    scheduler.advance(1000, 10);
    expect(times).to.deep.equal([990, 990, 995]);
  });
});
