import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis } from '../../../pkg/core/ids.ts';
import type { Process } from '../../../pkg/core/process.ts';
import { DeterminismCheck } from '../../../pkg/user-code/determinism-check.ts';
import type { UserMessage } from '../../../pkg/user-code/plan.ts';

/** Creates a process that saves a log, appends `entry`, and saves the log again. */
const saving = (entry: number): Process<UserMessage> => ({
  step: () =>
    [[1], [1, entry]].map((log) => ({ kind: 'emit', fact: { kind: 'save', value: { log } } })),
  view: () => ({}),
});

function eventsOf(first: number, second: number): string[] {
  return new DeterminismCheck(saving(first), saving(second))
    .step({ kind: 'start' }, millis(0))
    .flatMap((effect) => (effect.kind === 'emit' ? effect.fact.kind : []));
}

describe('DeterminismCheck', () => {
  it('reports nondeterminism when two copies of a process differ only in the value that they save', () => {
    expect(eventsOf(2, 2)).to.deep.equal(['save', 'save']);
    expect(eventsOf(2, 3)).to.deep.equal(['save', 'save', 'differs']);
  });
});
