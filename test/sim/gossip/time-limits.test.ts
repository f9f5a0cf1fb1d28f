/** Tests rumors that are slow or run out of time. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { expectMentions } from '../../support/facts.ts';
import { simulate, rumorOf } from '../../support/experiments/from-fields.ts';

describe('a rumor that takes more than five seconds to spread', () => {
  for (const level of ['facts', 'sums']) {
    const line = (gossip: object) =>
      simulate(
        rumorOf(
          200,
          { mode: 'spec', fanOut: 4, topology: 'line', ...gossip },
          { network: { delayMs: 40 }, trace: { level } },
        ),
      );

    it(`is simulated until it reaches every node (trace level ${level})`, async () => {
      const { result } = await line({});
      expect(result).to.have.nested.property('measures.rumors.coverage', 1);
      expect(result).not.to.have.nested.property('measures.rumors.truncated');
    });

    it(`is marked as truncated if a time limit ends the run (trace level ${level})`, async () => {
      const { result } = await line({ settleMs: 2000 });
      expect(result).to.have.nested.property('measures.rumors.truncated', true);
      expectMentions(result.summary ?? '', 'still spreading');
    });
  }

  it('is simulated until it reaches every node (reliable gossip)', async () => {
    const { result } = await simulate(
      rumorOf(60, { mode: 'reliable', fanOut: 2 }, { network: { delayMs: 2000 } }),
    );
    expect(result).to.have.nested.property('measures.rumors.coverage', 1);
  });

  it("is distinguished from a rumor that dies out early, which isn't marked as truncated", async () => {
    for (const level of ['facts', 'sums']) {
      for (const gossip of [
        { mode: 'spec', fanOut: 1 },
        { mode: 'push', stop: { coin: 1 } },
      ]) {
        const { result } = await simulate(rumorOf(100, gossip, { forMs: 4000, trace: { level } }));
        expect(result).to.have.nested.property('measures.rumors.all', 0);
        expect(result).not.to.have.nested.property('measures.rumors.truncated');
      }
    }
  });
});

describe('a run with a time limit', () => {
  const pause = { fault: 'pause', nodes: ['n2'], atMs: 0, forMs: 3000 };
  for (const [name, gossip, more] of [
    [
      'a pause delays the rumor',
      { mode: 'pull', topology: 'line' },
      { forMs: 2000, faults: { schedule: [pause] } },
    ],
    [
      'copies of the rumor are still in flight',
      { mode: 'push', roundsMax: 3, settleMs: 650 },
      { network: { delayMs: 1000 } },
    ],
    [
      "reliable gossip hasn't finished",
      { mode: 'reliable', fanOut: 2 },
      { forMs: 150, network: { delayMs: 100 } },
    ],
  ] as const) {
    it(`is marked as truncated if ${name}`, async () => {
      const { result } = await simulate(rumorOf(30, gossip, more));
      expect(result).to.have.nested.property('measures.rumors.truncated', true);
    });
  }

  it('runs the same number of rounds, whether the trace level is "facts" or "sums"', async () => {
    for (const level of ['facts', 'sums']) {
      const { result } = await simulate(
        rumorOf(200, { mode: 'push' }, { forMs: 300, trace: { level } }),
      );
      expect(result, level).to.have.nested.property('measures.rumors.rounds', 2);
      // The origin and at most three others know the rumor after two rounds.
      expect(result, level).to.have.nested.property('measures.rumors.coverage').at.most(0.0201);
    }
  });
});
