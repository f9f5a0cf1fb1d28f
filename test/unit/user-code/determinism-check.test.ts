import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis, nodeId } from '../../../pkg/core/ids.ts';
import type { Json } from '../../../pkg/core/json.ts';
import type { Process } from '../../../pkg/core/process.ts';
import { DeterminismCheck } from '../../../pkg/user-code/determinism-check.ts';
import { userMessageOf } from '../../../pkg/user-code/plain-data.ts';
import type { UserMessage } from '../../../pkg/user-code/plan.ts';

/** Creates a process that saves a log, appends `entry`, and saves the log again. */
const saving = (entry: number): Process<UserMessage> => ({
  step: () =>
    [[1], [1, entry]].map((log) => ({ kind: 'emit', fact: { kind: 'save', value: { log } } })),
  view: () => ({}),
});

const sending = (...bodies: Json[]): Process<UserMessage> => ({
  step: () => bodies.map((body) => ({ kind: 'send', to: nodeId('n2'), body: userMessageOf(body) })),
  view: () => ({}),
});

function eventsOf(first: Process<UserMessage>, second: Process<UserMessage>): string[] {
  return new DeterminismCheck(first, second)
    .step({ kind: 'start' }, millis(0))
    .flatMap((effect) => (effect.kind === 'emit' ? effect.fact.kind : []));
}

describe('DeterminismCheck', () => {
  it('reports nondeterminism when two copies of a process differ only in the value that they save', () => {
    expect(eventsOf(saving(2), saving(2))).to.deep.equal(['save', 'save']);
    expect(eventsOf(saving(2), saving(3))).to.deep.equal(['save', 'save', 'differs']);
  });

  it('treats two messages as the same exactly if their JSON is the same', () => {
    const leaves = [0, -0, 1, '1', '', null, false, [], {}];
    const bodies: Json[] = leaves.flatMap((a) => [
      a,
      [a],
      [a, 1],
      { 0: a },
      { a },
      { a, b: 1 },
      { b: 1, a },
      { constructor: a },
    ]);
    for (const one of bodies) {
      for (const other of structuredClone(bodies)) {
        const [left, right] = [JSON.stringify(one), JSON.stringify(other)];
        expect(eventsOf(sending(one), sending(other)), `${left} and ${right}`).to.deep.equal(
          left === right ? [] : ['differs'],
        );
      }
    }
  });

  it('reports an effect that only one of the copies has', () => {
    expect(eventsOf(sending(1), sending(1, 1))).to.deep.equal(['differs']);
    expect(eventsOf(sending(1, 1), sending(1))).to.deep.equal(['differs']);
    expect(eventsOf(sending(1, 1), saving(1))).to.deep.equal(['differs']);
    expect(eventsOf(saving(1), sending())).to.deep.equal(['save', 'save', 'differs']);
  });
});
