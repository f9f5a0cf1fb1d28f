/** Report pages for individual runs. See `examples.test.ts` for tests that cover every experiment type. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { expectMentions } from '../../support/facts.ts';
import { figureOf, simulatePage } from '../../support/pages/run-pages.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';

function load(file: string, level: 'full' | 'facts'): ExperimentConfig {
  const sets = [`trace.level=${level}`, 'engine=sim'];
  return loadConfig({ file: join(REPO_ROOT, file), overrides: { sets } });
}

describe('pageOf', () => {
  it('summarizes how many nodes agreed and how closely, without overstating the precision', async () => {
    const { page, result } = await simulatePage(load('examples/faults-schedule.yaml', 'facts'), 7);
    if (result.experiment !== 'agreement') throw new Error('another kind');
    // Extract the number of nodes that decided, the agreed value, and the spread.
    const [decided, , value, apart] = page.summary.match(/\d[\d.]*(?:e[-+]\d+)?/g) ?? [];
    const decisions = result.nodes.flatMap(({ decision }) => decision ?? []).map(Number);
    expect(Number(decided)).to.equal(decisions.length);
    for (const decision of decisions) {
      expect(Math.abs(decision - Number(value))).to.be.at.most(Number(apart));
    }
    const [values, spread] = [0, 1].map((place) => figureOf(page, 'lines', place));
    expect(values?.series).to.have.length(7);
    // The figure leaves out the last rounds if only some of the nodes reached them.
    const { points = [] } = spread?.series[0] ?? {};
    expect(points).to.have.length.above(result.rounds.findIndex((row) => row.spread === 0));
    expect(points).to.deep.equal(
      result.rounds.slice(0, points.length).map(({ round, spread: apartBy }) => [round, apartBy]),
    );
  });

  it("marks the step that violated a check, and doesn't claim that the nodes agreed", async () => {
    const config = load('examples/controls/async-crash-split.yaml', 'full');
    let shown = await simulatePage(config, 1);
    for (let seed = 2; shown.page.verdict !== 'fail'; seed++)
      shown = await simulatePage(config, seed);
    const { page } = shown;
    const { events } = figureOf(page, 'messages');
    const marked = events.filter(({ role }) => role === 'violation');
    const { result } = shown;
    if (result.experiment !== 'agreement') throw new Error('another kind');
    const decisions = result.nodes.flatMap(({ decision }) => decision ?? []).map(Number);
    const apart = Math.max(...decisions) - Math.min(...decisions);
    expectMentions(marked.map(({ text }) => text).join(), 'epsilon-agreement');
    // The summary gives the node count and the spread, but no agreed value.
    expect(page.summary.match(/\d[\d.]*/g)).to.have.length(2);
    expectMentions(page.summary, decisions.length, Number(apart.toPrecision(2)));
  });
});
