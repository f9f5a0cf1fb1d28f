/** Agreement on a graph whose edges fail at random (`agreement.edgeProbability`). */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, type RunOptions } from '../../../pkg/lab/index.ts';
import { errorOf } from '../../support/experiments/during.ts';
import { long } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { readTrace } from '../../support/processes/lab-process.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const INPUTS = [0, 10, 20, 30, 40, 50, 60, 70];

const failing = (after: number) => ({ edgeProbability: 0.25, stop: { after } });

const agree = (agreement: object, options: RunOptions = {}) =>
  run(
    {
      experiment: 'agreement',
      nodes: { inputs: INPUTS },
      agreement: { model: 'sync-graph', f: 0, topology: 'wheel', ...agreement },
    },
    { engine: 'sim', seed: 1, ...options },
  );

describe('edges that fail at random', () => {
  const folder = temporaryFolders();

  /** Returns each round's values, and the neighbors that each node heard on its way to them. */
  async function roundsOf(agreement: object, options: RunOptions = {}) {
    const out = join(folder(), 'run');
    const { verdict, summary } = await agree(agreement, { ...options, out });
    expect(verdict, summary).to.equal('pass');
    const rounds: Record<string, { value: number; peers: string[] }>[] = [];
    for (const { kind, node, round, value, heard = [] } of readTrace(out)) {
      if (kind !== 'round') continue;
      const senders = (heard as [string][]).map(([id]) => id);
      const peers = senders.filter((id) => id !== node).toSorted();
      (rounds[round as number] ??= {})[node] = { value: value as number, peers };
    }
    return rounds;
  }

  for (const [weights, weightOf] of [
    ['equal', (own: number) => 1 / (1 + own)],
    ['metropolis', (own: number, other: number) => 1 / (1 + Math.max(own, other))],
    [{ step: 0.1 }, () => 0.1],
  ] as const)
    it(`give the weights ${JSON.stringify(weights)} to the edges that are present`, async () => {
      const rounds = await roundsOf({ ...failing(30), weights });
      expect(rounds).to.have.length(31);
      for (const [i, now] of rounds.slice(1).entries())
        for (const [id, { value, peers }] of Object.entries(now)) {
          const own = rounds[i]![id]!.value;
          const moves = peers.map(
            (peer) =>
              weightOf(peers.length, now[peer]!.peers.length) * (rounds[i]![peer]!.value - own),
          );
          expect(value).to.be.closeTo(
            moves.reduce((sum, move) => sum + move, own),
            1e-9,
          );
          for (const peer of peers) expect(now[peer]!.peers).to.include(id);
        }
    });

  it('are present as often as asked, and never start repeating', async () => {
    const graphs = (await roundsOf({ ...failing(1500), topology: 'complete' }))
      .slice(1)
      .map((round) => INPUTS.map((_, i) => round[`n${i + 1}`]!.peers));
    expect(graphs.flat(2).length / (1500 * 56)).to.be.closeTo(0.25, 0.01);
    expect(new Set(graphs.map((graph) => JSON.stringify(graph))).size).to.be.above(1450);
  });

  long('depend on the seed, but not on the engine or on how the graph is written', async () => {
    const file = join(folder(), 'ring.edges');
    writeFileSync(file, INPUTS.map((_, i) => `n${i + 1} n${((i + 1) % 8) + 1}\n`).join(''));
    const ring = { ...failing(10), topology: 'ring', weights: 'metropolis' };
    const rounds = await roundsOf(ring);
    expect(await roundsOf(ring, { seed: 2 })).not.to.deep.equal(rounds);
    expect(await roundsOf({ ...ring, topology: file })).to.deep.equal(rounds);
    expect(await roundsOf(ring, { engine: 'tcp' })).to.deep.equal(rounds);
  });

  it('repeat from the stored experiment', async () => {
    const [out, again] = [join(folder(), 'run'), join(folder(), 'run')];
    await agree({ edgeProbability: 0.5 }, { out });
    await run(join(out, 'config.yaml'), { out: again });
    const [first, second] = [out, again].map((each) =>
      readFileSync(join(each, 'trace.jsonl'), 'utf8'),
    );
    expect(second).to.equal(first);
  });

  it('change nothing if the probability is 1', async () => {
    const [given, plain] = [await agree({ edgeProbability: 1 }), await agree({})];
    expect([given.rounds, given.checks]).to.deep.equal([plain.rounds, plain.checks]);
  });

  it('apply to each graph of a sequence, and to a matrix', async () => {
    const matrix = INPUTS.map(() => INPUTS.map(() => 1));
    for (const more of [
      { topology: { sequence: ['ring', 'star'] }, weights: { step: 0.1 } },
      { topology: undefined, weights: { matrix } },
    ]) {
      const { verdict, nodes } = await agree({ edgeProbability: 0.5, maxRounds: 1000, ...more });
      expect(verdict).to.equal('pass');
      expect(nodes[0]!.decision).to.be.closeTo(35, 0.001);
    }
  });

  it("are allowed in a run that's too short to connect the nodes", async () => {
    expect(await agree({ ...failing(1), edgeProbability: 0.01 })).to.include({ verdict: 'pass' });
  });

  it('come with no guarantee against faults, and need sync-graph', async () => {
    const faulty = { topology: 'complete', f: 1, edgeProbability: 0.9 };
    expectMentions((await errorOf(agree(faulty))).message, 'edgeProbability', 'outsideModel');
    const set = { 'faults.liars': { nodes: 1 } };
    expect(await agree({ ...faulty, outsideModel: 'label' }, { set })).to.include({
      verdict: 'pass',
    });
    const complete = { model: 'sync-crash', topology: undefined, edgeProbability: 0.9 };
    expectMentions((await errorOf(agree(complete))).message, 'edgeProbability', 'sync-graph');
  });
});

describe('a changing graph that runs out of rounds', () => {
  const folder = temporaryFolders();

  for (const graph of [
    { topology: { sequence: ['ring', 'line'] } },
    { topology: 'line', edgeProbability: 0.3 },
  ]) {
    it(`is unknown, and passes with the suggested limit: ${JSON.stringify(graph)}`, async () => {
      const result = await agree({ ...graph, maxRounds: 20 });
      expect(result.verdict).to.equal('unknown');
      const [, maxRounds] = /maxRounds=(\d+)/.exec(JSON.stringify(result)) ?? [];
      expect(await agree({ ...graph, maxRounds: Number(maxRounds) })).to.include({
        verdict: 'pass',
      });
    });

    it(`fails if a custom rule doesn't converge: ${JSON.stringify(graph)}`, async () => {
      const file = join(folder(), 'stay.mjs');
      writeFileSync(file, 'export default (_, { own }) => own;');
      expect(await agree({ ...graph, rule: { file } })).to.include({ verdict: 'fail' });
    });
  }

  it('is rejected if its step could make the values cycle', async () => {
    const cycling = { topology: { sequence: ['ring', 'ring'] }, weights: { step: 0.5 } };
    expectMentions((await errorOf(agree(cycling))).message, 'below 1/2');
  });
});
