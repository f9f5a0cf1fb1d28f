import { createHash } from 'node:crypto';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { swarm } from '../../../../../pkg/lab/search/seed-experiment.ts';
import { agreementConfig } from '../../../../support/experiments/config.ts';

/** A hash of what version 0.2.0 generates for seeds 1 to 200. Users have saved seeds, so this must never change. */
const RELEASED_DIGEST = '09ada612131385d126ced3b709bc6bc372ea06ab1d977311447659cd3e31ec0d';

describe('the experiments that --swarm generates', () => {
  it('match those that version 0.2.0 generated from the same seeds @slow', () => {
    const base = agreementConfig({ file: 'examples/byzantine.yaml' });
    const drawn = Array.from({ length: 200 }, (_, i) => {
      const { nodes, agreement, network, faults } = swarm(base, i + 1);
      const { model, rule, stop, f } = agreement;
      return { nodes, model, rule, stop, f, delayMs: network.delayMs, faults };
    });
    expect(drawn.filter(({ faults }) => faults.liars !== undefined)).to.have.length.above(30);
    const digest = createHash('sha256').update(JSON.stringify(drawn)).digest('hex');
    expect(digest).to.equal(RELEASED_DIGEST);
  });
});
