import { expect } from 'chai';
import { describe, it } from 'mocha';
import { LabError } from '../../../../pkg/core/errors.ts';
import { TestCluster } from '../../../../pkg/lab/during/test-cluster.ts';
import { errorOf } from '../../../support/experiments/during.ts';

const UNKNOWN = new LabError('ERR_UNKNOWN_KEY', 'Unknown status key.');

/** Waits for n1's state to be 2. Each poll gets the next answer, and `null` stands for a process that's still loading. */
function waitThrough(...answers: (readonly [n1: number | null, n2: number | null])[]) {
  const get = () => {
    const answer = { errors: {}, values: {} };
    for (const [i, value] of answers.shift()!.entries())
      Object.assign(value === null ? answer.errors : answer.values, {
        [`n${i + 1}`]: value ?? UNKNOWN,
      });
    return answer;
  };
  const control = {
    services: { nodes: { status: { get } } },
    ids: ['n1', 'n2'],
    byzantine: [],
    awaitingTest: [],
    now: () => 0,
    within: () => Promise.resolve(),
  };
  return new TestCluster(control as never, {} as never).drive(async ({ until }) => {
    await until('state', ({ n1 }) => n1 === 2);
    expect(answers).to.deep.equal([]);
  });
}

describe("a test's until", () => {
  it('waits for a restarted node that has no state yet', () => waitThrough([2, null], [2, 1]));

  it('waits if every node restarts', () => waitThrough([1, 1], [null, null], [2, 1]));

  it('rejects a key that no node has', async () => {
    expect(await errorOf(waitThrough([null, null]))).to.include({ code: 'ERR_UNKNOWN_KEY' });
  });
});
