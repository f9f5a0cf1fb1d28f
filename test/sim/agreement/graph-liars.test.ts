/** Tests Byzantine strategies on incomplete graphs. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { INPUTS, simulate } from '../../support/experiments/from-fields.ts';

describe('a Byzantine node on a graph', () => {
  const circle = { kind: 'chord', offsets: [1, 2, 3, 4, 5] };

  for (const strategy of ['split-brain', 'equivocate', 'fringe']) {
    it(`applies the "${strategy}" strategy even if its receivers never send it messages`, async () => {
      const { result } = await simulate({
        experiment: 'agreement',
        nodes: { count: 12, inputs: INPUTS },
        agreement: { model: 'sync-graph', f: 1, topology: circle },
        faults: { liars: { nodes: 1, strategy } },
      });
      expect(result.verdict).to.equal('pass');
      expect(result.exercised?.faults.lie?.effective).to.equal(1);
    });
  }

  it('sends the lowest and highest inputs in the cluster, not just among its neighbors, under "split-brain"', async () => {
    const { records } = await simulate({
      experiment: 'agreement',
      nodes: { inputs: [4, 5, 6, 0, 10, 9, 5] },
      agreement: { model: 'sync-graph', f: 1, topology: { kind: 'core', size: 3 } },
      faults: { liars: { nodes: ['n7'], strategy: 'split-brain' } },
      trace: { level: 'full' },
    });
    const lies = records.filter(({ node, kind }) => node === 'n7' && kind === 'send');
    expect(new Set(lies.map(({ body }) => Reflect.get(Object(body), 'value')))).to.deep.equal(
      new Set([0, 10]),
    );
  });
});
