/** A custom check sees the same traffic counts in simulation testing as in a single run. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, search } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';

describe('a check that reads the byte count', () => {
  const experimentWith = inlineProtocols();

  it('fails in simulation testing if it fails in a single run', async () => {
    const experiment = experimentWith(`export default {
      start: (node) => node.broadcast({ text: 'hello' }),
      message(node) { if (!node.state.done) node.decide(); node.state.done = true; },
      checks: { silent: ({ traffic }) => traffic.bytes === 0 },
    };`);
    expect((await run(experiment)).verdict).to.equal('fail');
    expect((await search(experiment, { runs: 3 })).verdict).to.equal('fail');
  });
});
