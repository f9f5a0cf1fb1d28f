/** Tests when a gossip run is compared with theory. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { expectMentions } from '../../support/facts.ts';
import { INPUTS, simulate, rumorOf } from '../../support/experiments/from-fields.ts';

describe('the theoretical prediction for a rumor', () => {
  for (const [name, gossip, more] of [
    ['roundsMax ends spreading early', { mode: 'push', stop: { counter: 3 }, roundsMax: 4 }, {}],
    [
      'feedback arrives in a later round',
      { mode: 'push', stop: { counter: 1 } },
      { network: { delayMs: 80 } },
    ],
    [
      'nodes stop pulling between rumors',
      { mode: 'push-pull', messages: { count: 3, perSecond: 0.2 } },
      {},
    ],
  ] as const) {
    it(`is omitted if ${name}`, async () => {
      const usual = { ...gossip, roundsMax: undefined, messages: { count: 1 } };
      const [run, control] = [
        await simulate(rumorOf(50, gossip, more)),
        await simulate(rumorOf(50, usual)),
      ];
      expect(run.result).to.have.nested.property('measures.rumors.theory', null);
      expect(control.result).to.have.nested.property('measures.rumors.theory.kind');
    });
  }
});

describe('averaging with overlapping exchanges', () => {
  it('gets the verdict "unknown" instead of "fail" if two nodes swap their values', async () => {
    const fields = { experiment: 'gossip', nodes: { inputs: [0, 1] }, averaging: {} };
    const { result } = await simulate({ ...fields, network: { delayMs: 24 } });
    expect(result.verdict).to.equal('unknown');
  });

  it('stops and suggests a larger averaging.cycleMs when the values diverge on a ring', async () => {
    const { result } = await simulate({
      experiment: 'gossip',
      nodes: { count: 20, inputs: INPUTS },
      averaging: { topology: 'ring' },
      network: { delayMs: 400 },
    });
    expectMentions(JSON.stringify(result.checks), 'averaging.cycleMs=1600');
  });
});
