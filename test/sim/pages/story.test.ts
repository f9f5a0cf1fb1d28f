import { expect } from 'chai';
import { describe, it } from 'mocha';
import { sortedValues } from '../../../pkg/web/play/sorted-values.ts';
import { sceneOutcomeText, STORY, WATCHED } from '../../../pkg/web/play/tour-scenes.ts';
import { simulate } from '../../../pkg/web/simulate.ts';

const HONEST_INPUTS_END = 0.9;

/** Simulates each scene and returns its results. */
async function facts() {
  return Promise.all(
    STORY.map(async (scene) => {
      const { result, stage, page } = await simulate(scene.text);
      if (result.experiment !== 'agreement') throw new Error('another kind');
      const honest = result.nodes.filter(({ fate }) => fate !== 'byzantine');
      const decisions = honest.flatMap(({ decision }) => decision ?? []).map(Number);
      return {
        told: sceneOutcomeText(scene, stage),
        isGood: scene.isGood,
        verdict: page.verdict,
        liars: result.nodes.length - honest.length,
        decisions,
        rounds: result.rounds.length,
        nodes: result.nodes.length,
        sorted: WATCHED.map((node) => sortedValues({ stage, page }, node, scene.dropped)),
      };
    }),
  );
}

describe('the guided walkthrough (STORY)', () => {
  it('describes the actual outcome of each scene', async () => {
    const all = await facts();
    const [average, crashes, liars, trimmed, six, , seven] = all;
    for (const scene of all)
      expect(scene.verdict, scene.told).to.equal(scene.isGood ? 'pass' : 'fail');
    expect(average?.decisions).to.have.length(7);
    expect(crashes?.decisions).to.have.length(5);
    expect(crashes?.rounds).to.be.above(average?.rounds ?? Infinity);
    expect(Math.min(...(liars?.decisions ?? []))).to.be.above(HONEST_INPUTS_END);
    for (const scene of [average, crashes, liars, trimmed, six, seven]) {
      const [, number = '', million] = / on ([\d.]+)( million)?\.$/.exec(scene?.told ?? '') ?? [];
      const value = Number(number) * (million === undefined ? 1 : 1e6);
      for (const decision of scene?.decisions ?? []) {
        expect(decision / value, scene?.told).to.be.closeTo(1, 0.005);
      }
    }
  });

  it('shows that equivocation, rather than the number of forged values, makes n > 3f necessary', async () => {
    const scenes = (await facts()).slice(4);
    expect(scenes.map(({ nodes, liars }) => [nodes, liars])).to.deep.equal([
      [6, 2],
      [6, 2],
      [7, 2],
    ]);
    expect(scenes[0]?.sorted[0]?.values.at(-1)).to.deep.equal({
      text: '1B',
      isLie: true,
      isDropped: true,
    });
    const shared = scenes.map(({ sorted }) => {
      const [low = [], high = []] = sorted.map(({ values, next }) => {
        const kept = values.flatMap(({ text, isDropped }) => (isDropped ? [] : [Number(text)]));
        expect(values.filter(({ isLie }) => isLie)).to.have.length(2);
        expect(kept.reduce((a, b) => a + b) / kept.length).to.be.closeTo(Number(next), 0.001);
        return kept;
      });
      return low.filter((value) => high.includes(value));
    });
    expect(shared).to.deep.equal([[0.8, 0.9], [], [0.5]]);
  });
});
