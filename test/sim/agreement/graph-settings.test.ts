/** Tests the settings whose meaning depends on the graph. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { loadWithFiles } from '../../support/experiments/with-files.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const folder = temporaryFolders();

const load = (topology: string, liars = 'f') =>
  loadWithFiles(
    folder(),
    `experiment: agreement\nnodes: {count: 20}\nagreement: {model: sync-graph, f: max, topology: ${topology}}
      faults: {liars: {nodes: ${liars}, strategy: constant}}`,
  );

describe('f: max', () => {
  const DENSE = '{kind: erdos-renyi, probability: 0.7, seed: 3}';

  it("doesn't remove the attackers from a graph that it can't verify", () => {
    expect(() => load(DENSE)).to.throw("can't verify");
    expect(() => load(DENSE, '2')).to.throw("can't verify");
  });

  it('says if the graph may tolerate more', async () => {
    for (const config of [load(DENSE, '0'), load('{kind: chord, offsets: [1, 2, 3, 4, 5]}')])
      expect((await run(config)).warnings?.join()).to.include('may tolerate more');
  });

  it('is exact on a complete graph and on a line', () => {
    for (const [topology, f] of [
      ['complete', 9],
      ['line', 0],
    ] as const)
      expect(load(topology))
        .to.nested.include({ 'agreement.f': f })
        .and.not.have.property('fromFiles.warnings');
  });
});

const loadStep = (step: number) =>
  loadWithFiles(
    folder(),
    `experiment: agreement\nnodes: {inputs: [10, 0, 4, 2]}
      agreement: {model: sync-graph, f: 0, weights: {step: ${step}}, topology: [n1 > n2, n2 > n3, n3 > n4, n4 > n1, n1 > n3]}`,
  );

describe('weights.step on a directed graph', () => {
  it("converges to the limit that the Laplacian's left eigenvector gives", async () => {
    const result = await run(loadStep(0.3));
    expect(result.verdict).to.equal('pass');
    expect(result)
      .to.have.nested.property('nodes[0].decision')
      .closeTo(14 / 3, 0.01);
  });

  it("is limited by a node's senders", () => {
    expect(() => loadStep(0.6)).to.throw('n3 has 2 neighbors');
  });
});
