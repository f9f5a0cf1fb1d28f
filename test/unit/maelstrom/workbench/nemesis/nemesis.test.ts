import { expect } from 'chai';
import { describe, it } from 'mocha';
import { FAULTS, type FaultName } from '../../../../../pkg/maelstrom/workbench/nemesis/nemesis.ts';
import { echoNode, simulate } from '../../../../support/maelstrom/session.ts';

const SECONDS = 1e9;

/** Returns the nemesis operations from a 100 s run with a 2 s interval. */
function actions(seed: number) {
  const { session } = simulate(echoNode, {
    nemesis: FAULTS,
    nemesisIntervalMs: 2000,
    timeLimitMs: 100_000,
    rate: 0.1,
    seed,
  });
  return session.history.history.filter(({ process }) => process === 'nemesis');
}

/** Responds to everything except the workers' echo requests. */
const silent: typeof echoNode = (node) => {
  const answer = echoNode(node);
  return (message) => {
    if (message.body.type !== 'echo') answer(message);
  };
};

function partitions(nemesis: readonly FaultName[]) {
  return simulate(echoNode, { nemesis, nemesisIntervalMs: 500, rate: 0.1 })
    .session.history.history.filter(({ f }) => f === 'start-partition')
    .map(({ time, value }) => ({ time, value }));
}

describe('the nemesis', () => {
  it('toggles each fault once per interval on average and stops all faults at the end', () => {
    const gaps: number[] = [];
    for (let seed = 0; seed < 10; seed++) {
      const all = actions(seed);
      for (const fault of FAULTS) {
        const own = all.filter(({ f }) => f === `start-${fault}` || f === `stop-${fault}`);
        const within = own.filter(({ time }) => time < 100 * SECONDS);
        expect(within.map(({ f }) => f.startsWith('start'))).to.deep.equal(
          within.map((_, i) => i % 2 === 0),
        );
        expect(own.at(-1)?.f).to.equal(`stop-${fault}`);
        gaps.push(...within.slice(1).map(({ time }, i) => time - (within[i]?.time ?? 0)));
      }
    }
    expect(Math.max(...gaps)).to.be.at.most(4 * SECONDS);
    // The tolerance covers four standard errors (0.09 s) for about 3,000 gaps that are uniform in [0, 4 s].
    const mean = gaps.reduce((sum, gap) => sum + gap, 0) / gaps.length / SECONDS;
    expect(mean).to.be.closeTo(2, 0.1);
  });

  it('starts every fault at the same time as the first client operation', () => {
    const { history } = simulate(echoNode, { nemesis: FAULTS }).session.history;
    const first = history.find(({ process }) => process !== 'nemesis');
    for (const fault of FAULTS) {
      const start = history.find(({ f }) => f === `start-${fault}`);
      expect(start?.time, fault).to.equal(first?.time);
    }
  });

  it('stops toggling faults at the time limit and heals them only after pending operations finish', () => {
    const { session } = simulate(silent, {
      nemesis: ['loss'],
      nemesisIntervalMs: 200,
      timeLimitMs: 2000,
      rate: 10,
    });
    const all = session.history.history.filter(({ process }) => process === 'nemesis');
    const [last] = all.splice(-1);
    expect(all).to.have.length.above(3);
    expect(Math.max(...all.map(({ time }) => time))).to.be.below(2.1 * SECONDS);
    expect(last).to.include({ f: 'stop-loss' });
    expect(last?.time).to.be.above(4 * SECONDS);
  });

  it('keeps the same partition schedule when other faults are enabled', () => {
    expect(partitions(FAULTS)).to.deep.equal(partitions(['partition']));
  });
});
