/** What a page says of single runs. Of all kinds: `examples.test.ts`. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { expectTold } from '../../support/facts.ts';
import { figureOf, simulatePage } from '../../support/pages/run-pages.ts';
import { TOP } from '../../support/repository.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';

function load(file: string, level: 'full' | 'facts'): ExperimentConfig {
  const sets = [`trace.level=${level}`, 'engine=sim'];
  return loadConfig({ file: join(TOP, file), overrides: { sets } });
}

describe('pageOf', () => {
  it('says of an agreement how many came how near, no better than it was', async () => {
    const { page, result } = await simulatePage(load('examples/faults-schedule.yaml', 'facts'), 7);
    if (result.experiment !== 'agreement') throw new Error('another kind');
    // Of how many it speaks, on what they agreed, and how near they came.
    const [decided, , value, apart] = page.summary.match(/\d[\d.]*(?:e[-+]\d+)?/g) ?? [];
    const decisions = result.nodes.flatMap(({ decision }) => decision ?? []).map(Number);
    expect(Number(decided)).to.equal(decisions.length);
    for (const decision of decisions) {
      expect(Math.abs(decision - Number(value))).to.be.at.most(Number(apart));
    }
    const [values, spread] = [0, 1].map((place) => figureOf(page, 'lines', place));
    expect(values?.series).to.have.length(7);
    expect(spread?.series[0]?.points).to.deep.equal(
      result.rounds.map(({ round, spread: apartBy }) => [round, apartBy]),
    );
  });

  it('marks the step that violated a check, and claims no agreement then', async () => {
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
    expectTold(marked.map(({ text }) => text).join(), 'epsilon-agreement');
    // How far they are apart, and nothing on which they agreed.
    expect(page.summary.match(/\d[\d.]*/g)).to.have.length(2);
    expectTold(page.summary, decisions.length, Number(apart.toPrecision(2)));
  });
});
