/**
 * Vector agreement with Byzantine nodes: every strategy, the rules that tolerate them, and failures at the resilience
 * bound.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { POINT_STRATEGY_NAMES } from '../../../pkg/faults/adversaries/names.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { quickOrLong } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { simulateVectors } from '../../support/agreement/simulate-vectors.ts';

const CONTROL = 'examples/controls/vectors-liar.yaml';

/** An experiment with n nodes, the last of which is Byzantine. */
function experiment(fields: {
  readonly n: number;
  readonly vectors: object;
  readonly strategy: string;
}): string {
  const { n, vectors, strategy } = fields;
  const inputs = [
    [0, 0],
    [4, 0],
    [0, 4],
    [4, 4],
    ['1/3', 2],
    [2, 1],
    [3, 3],
  ].slice(0, n);
  return JSON.stringify({
    experiment: 'vectors',
    engine: 'sim',
    nodes: { count: n },
    vectors: { inputs, f: 1, epsilon: 0.25, ...vectors },
    network: { delayMs: { mean: 10 } },
    faults: { liars: { nodes: 1, strategy } },
  });
}

async function failing(text: string, seed: number): Promise<readonly string[]> {
  const config = loadConfig({ file: 'x.yaml', text });
  const { checks } = await simulateVectors(config, seed);
  return checks.filter(({ verdict }) => verdict !== 'pass').map(({ name }) => name);
}

/** Runs the negative control with these overrides. */
function control(...sets: string[]): ReturnType<typeof simulateVectors> {
  return simulateVectors(loadConfig({ file: CONTROL, overrides: { sets } }), 1);
}

describe('vector agreement with a Byzantine node', () => {
  for (const strategy of POINT_STRATEGY_NAMES) {
    it(`passes every check against the ${strategy} strategy`, async () => {
      const epsilon = quickOrLong(1, 0.25);
      for (const vectors of [
        { rule: 'safe-area', epsilon },
        { rule: 'trimmed-midpoint', validity: 'box', epsilon },
      ]) {
        for (let seed = 1; seed <= quickOrLong(1, 3); seed++) {
          const found = await failing(experiment({ n: 7, vectors, strategy }), seed);
          expect(found, `${vectors.rule}, seed ${seed}`).to.deep.equal([]);
        }
      }
    });
  }

  it('reports the Byzantine node, and excludes its values from the results', async () => {
    const config = loadConfig({
      file: 'examples/vectors-liars.yaml',
      overrides: { sets: ['engine=sim', 'vectors.epsilon=1'] },
    });
    const { verdict, nodes, faults, outsideHull, rounds } = await simulateVectors(config, 1);
    expect(verdict).to.equal('pass');
    expect(nodes.at(-1)).to.deep.include({ id: 'n7', fate: 'byzantine', decision: null });
    expect(faults).to.deep.equal([{ kind: 'liar', node: 'n7', strategy: 'equivocate', lies: 48 }]);
    expect(outsideHull).to.deep.equal([]);
    // The initial diameter covers only the honest inputs. Including the Byzantine node's input (9, 9) would make it
    // larger.
    expect(rounds[0]?.diameter).to.equal(Math.sqrt(32));
  });

  it('leaves the convex hull with a per-coordinate rule, but stays inside it with safe-area', async () => {
    const broken = await control();
    const failed = broken.checks.filter(({ verdict }) => verdict === 'fail');
    expect(failed.map(({ name }) => name)).to.deep.equal(['validity']);
    // All honest inputs lie on the plane x + y + z = 1, so the message should cite that plane as proof of the
    // violation.
    expectMentions(failed[0]?.detail ?? '', '(1, 1, 1)', 1);
    const inModel = 'vectors.outsideModel=refuse';
    const safe = await control('vectors.rule=safe-area', inModel);
    expect(safe.verdict).to.equal('pass');
    expect(safe.outsideHull).to.deep.equal([]);
    expect((await control('vectors.validity=box', inModel)).verdict).to.equal('pass');
  });

  it('violates validity, even box validity, with rules that tolerate only crashes', async () => {
    for (const vectors of [
      { rule: 'mid-extremes' },
      { rule: 'coordinate-wise', validity: 'box' },
    ]) {
      const labelled = { ...vectors, outsideModel: 'label' };
      const found = await failing(experiment({ n: 7, vectors: labelled, strategy: 'extreme' }), 1);
      expect(found, vectors.rule).to.include('validity');
    }
  });

  // With this seed, mid-extremes takes a point of 1,000 digits, which is too large for doubles.
  for (const [vectors, expected] of [
    [{ rule: 'mid-extremes', outsideModel: 'label' }, 'fail'],
    [{ rule: 'safe-area', model: 'async-crash' }, 'pass'],
  ] as const)
    it(`doesn't count it as honest in a model for crashes, with ${vectors.rule}`, async () => {
      const text = experiment({ n: 7, vectors: { ...vectors, epsilon: 1 }, strategy: 'malformed' });
      const { verdict, nodes } = await simulateVectors(loadConfig({ file: 'x.yaml', text }), 1);
      expect(nodes.at(-1)).to.deep.include({ id: 'n7', fate: 'byzantine', decision: null });
      expect(verdict).to.equal(expected);
    });

  describe('and too few nodes', () => {
    const safeArea = { rule: 'safe-area', outsideModel: 'label' };

    it('can contract more slowly than the proven bound with safe-area and n = d + 4', async () => {
      const found = new Set<string>();
      for (let seed = 1; seed <= quickOrLong(5, 40); seed++) {
        const text = experiment({ n: 6, vectors: safeArea, strategy: 'equivocate' });
        for (const name of await failing(text, seed)) found.add(name);
      }
      // Validity still holds, so only the contraction check fails.
      expect([...found]).to.deep.equal(['contraction']);
    });

    it("doesn't converge with safe-area and n = d + 2, because there's no safe point", async () => {
      const text = experiment({ n: 4, vectors: safeArea, strategy: 'silent' });
      expect(await failing(text, 1)).to.deep.equal(['epsilon-agreement', 'contraction']);
    });

    it('can violate contraction but not validity with trimmed-midpoint and n = 5f', async () => {
      const found = new Set<string>();
      const vectors = { rule: 'trimmed-midpoint', validity: 'box', outsideModel: 'label' };
      for (let seed = 1; seed <= quickOrLong(10, 40); seed++) {
        const text = experiment({ n: 5, vectors, strategy: 'split-brain' });
        for (const name of await failing(text, seed)) found.add(name);
      }
      expect([...found]).to.include('contraction');
      expect([...found]).to.not.include('validity');
    });
  });
});
