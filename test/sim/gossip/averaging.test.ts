/**
 * Averaging in the simulator. Mass is conserved up to floating-point rounding, even when exchanges overlap. Any mass
 * that's lost to dropped messages or crashes can be computed from the nodes' counters.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { AVERAGING_MODES, AveragingRig } from '../../support/gossip/averaging.ts';

/** The allowed rounding error for a sum of a few thousand numbers, each at most 100. */
const ROUNDING = 1e-8;

for (const mode of AVERAGING_MODES) {
  describe(`${mode} averaging`, () => {
    it('converges to the mean of the inputs on every node', () => {
      for (let seed = 1; seed <= 10; seed++) {
        const rig = new AveragingRig({ mode, n: 30, seed, cycles: 40 });
        rig.run();
        const results = rig.facts.filter(({ fact }) => fact.kind === 'averaged');
        expect(results.length).to.equal(30);
        for (const { fact } of results) expect(fact['value']).closeTo(rig.mean, 0.001);
      }
    });

    it('conserves mass when long message delays make exchanges overlap', () => {
      for (let seed = 1; seed <= 10; seed++) {
        const latencyMs = { min: 1, max: 45 };
        const rig = new AveragingRig({ mode, n: 20, seed, cycles: 20, latencyMs });
        let underWay = 0;
        for (let at = 50; at < 2000; at += 10) {
          rig.run(at);
          const flying = rig.sum('sentMass') - rig.sum('receivedMass');
          if (Math.abs(flying) > 1) underWay += 1;
          expect(rig.sum('mass') + flying).closeTo(20 * rig.mean, ROUNDING);
          const weight = rig.sum('weight') + rig.sum('sentWeight') - rig.sum('receivedWeight');
          expect(weight).closeTo(20, ROUNDING);
        }
        // The test is vacuous unless mass was often in flight.
        expect(underWay).above(20);
        rig.run();
        expect(rig.sum('mass')).closeTo(20 * rig.mean, ROUNDING);
        expect(rig.sum('weight')).closeTo(20, ROUNDING);
      }
    });

    it('reports final masses that add up to the sum of the inputs', () => {
      for (let seed = 1; seed <= 10; seed++) {
        const rig = new AveragingRig({
          mode,
          n: 20,
          seed,
          cycles: 5,
          latencyMs: { min: 1, max: 45 },
        });
        rig.run();
        const last = new Map(
          rig.facts.flatMap(({ node, fact }) =>
            fact.kind === 'average' ? [[node, fact] as const] : [],
          ),
        );
        const mass = [...last.values()].reduce((sum, fact) => sum + Number(fact['mass']), 0);
        expect(mass).closeTo(20 * rig.mean, ROUNDING);
        for (const fact of last.values()) expect(fact['cycle']).to.equal(5);
      }
    });

    it('reports each cycle once and in order, followed by the result', () => {
      const rig = new AveragingRig({ mode, n: 5, seed: 3, cycles: 4 });
      rig.run();
      const own = rig.facts.filter(({ node }) => node === 'n2').map(({ fact }) => fact);
      expect(own.map(({ kind, cycle }) => cycle ?? kind)).to.deep.equal([
        0,
        1,
        2,
        3,
        4,
        'averaged',
      ]);
      expect(own[0]).to.include({ value: rig.inputs[1], weight: 1, sentMass: 0, receivedMass: 0 });
    });

    it('loses only the mass and weight that dropped messages carried', () => {
      let lostInAll = 0;
      for (let seed = 1; seed <= 10; seed++) {
        const rig = new AveragingRig({ mode, n: 30, seed, cycles: 40, loss: 0.1 });
        rig.run();
        const lost = rig.sum('sentMass') - rig.sum('receivedMass');
        const lostWeight = rig.sum('sentWeight') - rig.sum('receivedWeight');
        expect(rig.sum('mass')).closeTo(30 * rig.mean - lost, ROUNDING);
        expect(rig.sum('weight')).closeTo(30 - lostWeight, ROUNDING);
        lostInAll += Math.abs(lost);
        // The nodes converge to the remaining mass divided by the remaining weight.
        const settled = (30 * rig.mean - lost) / (30 - lostWeight);
        for (const value of rig.values()) expect(value).closeTo(settled, 0.01);
      }
      expect(lostInAll).above(10);
    });

    it('loses only the mass that crashed nodes held or never received', () => {
      for (let seed = 1; seed <= 10; seed++) {
        const crashes = { 0: 3, 7: 10, 9: 1 };
        const rig = new AveragingRig({ mode, n: 20, seed, cycles: 40, crashes });
        rig.run();
        expect(rig.crashed.size).to.equal(3);
        // Only the crash event records how much mass a crashed node held.
        const dead = rig.facts.filter(({ fact }) => fact.kind === 'crash');
        const held = dead.reduce((sum, { fact }) => {
          const { mass } = fact['view'] as { readonly mass: number };
          return sum + mass;
        }, 0);
        const unread = rig.sum('sentMass') - rig.sum('receivedMass');
        expect(rig.sum('mass', 'living')).closeTo(20 * rig.mean - held - unread, ROUNDING);
      }
    });
  });
}

describe('the average check', () => {
  it('prints the agreed average to the precision that the tolerance requires', async () => {
    const nodes = { inputs: [30_212, 30_213, 30_215] };
    const { checks } = await run(
      { experiment: 'gossip', nodes, averaging: {} },
      { engine: 'sim', seed: 1 },
    );
    expect(checks.find(({ name }) => name === 'average')?.detail).to.include('30213.33');
  });
});

describe('the average check after only one cycle', () => {
  for (const protocol of AVERAGING_MODES) {
    it(`suggests raising averaging.cycles: ${protocol}`, async () => {
      const experiment = {
        experiment: 'gossip',
        nodes: { count: 7, inputs: { uniform: { min: 0, max: 10 } } },
        averaging: { protocol, cycles: 1 },
      } as const;
      const { checks } = await run(experiment, { engine: 'sim', seed: 5 });
      expect(checks.find(({ name }) => name === 'average')?.detail).to.include('averaging.cycles');
    });
  }
});
