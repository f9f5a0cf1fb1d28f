/** Tests what a node resends to a peer that's behind. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { CATCH_UP_ROUNDS_MAX } from '../../../../../pkg/algorithms/agreement/rounds/value-process.ts';
import { millis } from '../../../../../pkg/core/ids.ts';
import { planOf } from '../../../../support/agreement/plans.ts';
import { AgreementDriver, sends } from '../../../../support/bench.ts';

/** Returns a node that has finished these rounds without hearing from n4. */
function nodeAfter(rounds: number, resendMs: number | undefined) {
  const plan = planOf({ inputs: [0, 1, 2, 3], stop: 'master' });
  const node = new AgreementDriver({
    ...plan,
    maxRounds: 5000,
    ...(resendMs !== undefined && { resendMs: millis(resendMs) }),
  });
  node.start();
  for (let round = 0; round < rounds; round++)
    for (const peer of ['n2', 'n3']) node.hear(peer, round, 1);
  return node;
}

const askAgain = (node: AgreementDriver, round: number) =>
  sends(node.hear('n4', round, 1, 'again')).map(([, message]) => message.round);

describe('a node that gets a request for an old value', () => {
  it('also resends its later values', () => {
    expect(askAgain(nodeAfter(4, 200), 1)).to.deep.equal([1, 2, 3, 4]);
  });

  it('resends only that value if the peer keeps asking, until the peer could have timed out', () => {
    const node = nodeAfter(3, 200);
    askAgain(node, 0);
    expect([askAgain(node, 0), askAgain(node, 1)]).to.deep.equal([[0], [1]]);
    node.fire('resend', 200);
    expect(askAgain(node, 1)).to.deep.equal([1, 2, 3]);
  });

  it('limits the size of its reply', () => {
    expect(askAgain(nodeAfter(CATCH_UP_ROUNDS_MAX + 5, 200), 0)).to.have.length(
      CATCH_UP_ROUNDS_MAX,
    );
  });

  it('resends only that value on a network that loses nothing', () => {
    expect(askAgain(nodeAfter(4, undefined), 1)).to.deep.equal([1]);
  });
});
