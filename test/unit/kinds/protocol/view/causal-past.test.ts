import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import { causalPast } from '../../../../../pkg/kinds/protocol/view/causal-past.ts';
import type { RunStep } from '../../../../../pkg/kinds/protocol/view/run-steps.ts';

/** A step that changes its node's state, unless `fields` says otherwise. */
function step(node: string, atMs: number, fields: Partial<RunStep> = {}): RunStep {
  return {
    node: nodeId(node),
    atMs,
    event: undefined,
    before: 'old',
    after: 'new',
    isRestart: false,
    sends: [],
    facts: [],
    timers: [],
    ...fields,
  };
}

/** The times of the steps that led to a violation in the last step. */
function pastOf(steps: readonly RunStep[], text: string): readonly number[] {
  const { node, atMs } = steps.at(-1)!;
  return causalPast(steps, { check: 'one leader', text, node, atMs }, true).map(
    (each) => each.atMs,
  );
}

/** Returns the times of the steps in the causal past when two of three nodes declare themselves leader. */
const pastOfTwoLeaders = (idle: string, first: string, second: string): readonly number[] =>
  pastOf(
    [step(idle, 0), step(first, 10), step(second, 20)],
    `${second} became a leader while another one was active`,
  );

describe('causalPast', () => {
  describe('when n3 causes a violation that names only n1 and n2', () => {
    const lead = step('n1', 0);
    const send = step('n3', 20, {
      after: 'old',
      sends: [{ to: 'n2', body: 'lead', arrivedMs: 40 }],
    });
    const receive = step('n2', 40, { cause: send, received: { from: 'n3', body: 'lead' } });

    for (const [name, other, expected] of [
      ['includes an earlier state change at n3', step('n3', 10), [0, 10, 20, 40]],
      ['includes a state change at n1', step('n1', 30), [0, 20, 30, 40]],
      [
        'omits an earlier step at n3 that had no effect',
        step('n3', 10, { after: 'old' }),
        [0, 20, 40],
      ],
      ['omits a state change at n3 after it sent the message', step('n3', 30), [0, 20, 40]],
      ['omits a state change at an unrelated node', step('n4', 10), [0, 20, 40]],
    ] as const) {
      it(name, () => {
        const steps = [lead, other, send, receive].toSorted((a, b) => a.atMs - b.atMs);
        expect(pastOf(steps, 'n1 and n2 are both leaders')).to.deep.equal(expected);
      });
    }
  });

  it('doesn\'t mistake the word "a" in a violation message for a node whose ID is "a"', () => {
    expect(pastOfTwoLeaders('x', 'y', 'z')).to.deep.equal([0, 10, 20]);
    expect(pastOfTwoLeaders('a', 'b', 'c')).to.deep.equal([0, 10, 20]);
  });
});
