import { expect } from 'chai';
import { describe, it } from 'mocha';
import { applyChoice } from '../../../../pkg/web/play/controls.ts';
import { graphDrawing } from '../../../../pkg/web/play/graph-drawing.ts';
import { graphStageOf } from '../../../../pkg/web/play/graph-stage.ts';
import { STARTERS } from '../../../../pkg/web/play/starters.ts';
import { playgroundConfigOf, PLAYGROUND_SEED, simulate } from '../../../../pkg/web/simulate.ts';

const [GRID = '', LINE = ''] = STARTERS.map(({ text }) => text).filter((text) =>
  text.includes('topology'),
);

async function simulateGraph(text: string) {
  const run = await simulate(text);
  const graph =
    graphStageOf(playgroundConfigOf(text), PLAYGROUND_SEED, run) ?? expect.fail('no graph');
  const nodesAt = (atMs: number, word: string): readonly string[] =>
    graphDrawing(run.stage, graph, undefined, 400, { atMs, minVisibleMs: 1 })
      .body.split('\n')
      .filter((line) => line.includes('graph-node') && line.includes(word));
  return { ...run, graph, nodesAt };
}

describe('graphDrawing', () => {
  it('marks nodes as stopped or crashed only after they stop or crash', async () => {
    const { records, stage, nodesAt } = await simulateGraph(
      `${GRID}faults: { schedule: [{ fault: crash, nodes: [n49], atMs: 200 }] }`,
    );
    const stops = records.filter(({ kind }) => kind === 'stopped');
    expect(stops.length).to.be.above(0);
    expect(nodesAt(stage.endMs, 'stopped')).to.have.length(stops.length);
    expect(nodesAt(stage.endMs, 'crashed').join()).to.include('n49');
    expect([...nodesAt(100, 'stopped'), ...nodesAt(100, 'crashed')]).to.deep.equal([]);
  });

  it('uses contrasting colors for nodes that decided far below and far above the mean @slow', async () => {
    const { graph, stage, nodesAt } = await simulateGraph(LINE);
    expect(graph.inputs).to.deep.equal({ low: 1, mean: 13, high: 25 });
    const decided = nodesAt(stage.endMs, 'decided');
    expect(decided[0]).to.match(/--correct\) [5-9]\d%/);
    expect(decided.at(-1)).to.match(/--faulty\) [5-9]\d%/);
  });

  it('draws the same random topology that the simulation used', async () => {
    const { graph, page } = await simulateGraph(
      applyChoice(GRID, 'gossip.topology', 'imperfect-grid'),
    );
    const { messages } = page.figures.find((figure) => figure.kind === 'messages') ?? expect.fail();
    const edges = graph.edges.flatMap(([a, b]) => [`${a} ${b}`, `${b} ${a}`]);
    expect(edges).to.include.members(messages.from.map((from, i) => `${from} ${messages.to[i]}`));
  });
});
