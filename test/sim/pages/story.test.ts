import { expect } from 'chai';
import { describe, it } from 'mocha';
import { sceneOutcomeText, STORY } from '../../../pkg/web/play/story-scenes.ts';
import { simulate } from '../../../pkg/web/simulate.ts';

const HONEST_INPUTS_END = 0.9;

/** What came of each scene, in numbers. */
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
      };
    }),
  );
}

describe('the guided story', () => {
  it('says what came of each run', async () => {
    const [average, crashes, liars, trimmed, third] = await facts();
    for (const scene of [average, crashes, liars, trimmed, third]) {
      expect(scene?.verdict, scene?.told).to.equal(scene?.isGood === true ? 'pass' : 'fail');
    }
    expect(average?.decisions).to.have.length(7);
    expect(crashes?.decisions).to.have.length(5);
    expect(crashes?.rounds).to.be.above(average?.rounds ?? Infinity);
    expect([liars, trimmed, third].map((scene) => scene?.liars)).to.deep.equal([2, 2, 3]);
    expect(Math.min(...(liars?.decisions ?? []))).to.be.above(HONEST_INPUTS_END);
    expect(Math.max(...(third?.decisions ?? []))).to.be.above(HONEST_INPUTS_END);
    for (const scene of [average, crashes, liars, trimmed]) {
      const [, number = '', million] = / on ([\d.]+)( million)?\.$/.exec(scene?.told ?? '') ?? [];
      const value = Number(number) * (million === undefined ? 1 : 1e6);
      for (const decision of scene?.decisions ?? []) {
        expect(decision / value, scene?.told).to.be.closeTo(1, 0.005);
      }
    }
  });
});
