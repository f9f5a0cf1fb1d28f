/** Any plain data reaches a protocol unchanged, whether it's an input or a message. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { explore, run, type Result } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { longIf } from '../../support/effort.ts';

const INPUTS = [
  true,
  false,
  null,
  'red',
  '',
  'yes',
  '007',
  '1e3',
  '+15551234567',
  [1, 'a'],
  { vote: { for: 'n1' } },
  0.5,
];

const decisionsOf = (result: Result) =>
  (result as Result<'protocol'>).nodes.map(({ decision }) => decision);

describe('plain data', () => {
  const experimentWith = inlineProtocols();
  const DECIDES_INPUT = 'export default { start: (node) => node.decide(node.input) };';

  for (const engine of ['sim', 'tcp'] as const) {
    longIf(engine === 'tcp')(`is accepted as node input (${engine})`, async () => {
      for (const nodes of [{ inputs: INPUTS }, INPUTS.map((input) => ({ input }))]) {
        const result = await run(experimentWith(DECIDES_INPUT, { nodes }), { engine });
        expect(decisionsOf(result)).to.deep.equal(INPUTS);
      }
    });

    it(`arrives intact in a message, including lone surrogates, BOMs, and a "__proto__" key (${engine})`, async () => {
      const json = String.raw`{"__proto__":1,"\ud83d":["\ude00","\ufeffa"],"\ufeff":2}`;
      const code = `const TEXT = JSON.stringify(JSON.parse(${JSON.stringify(json)}));
        export default {
          start: (node) => node.broadcast(JSON.parse(TEXT)),
          message: (node, body) => node.decide(JSON.stringify(body) === TEXT),
        };`;
      const result = await run(experimentWith(code), { engine });
      expect(decisionsOf(result)).to.deep.equal([true, true]);
    });
  }

  it('can be omitted from a node\'s input, even if the node is named "toString" or "constructor"', async () => {
    const experiment = experimentWith(DECIDES_INPUT, {
      nodes: { ids: ['toString', 'constructor'] },
    });
    expect([(await run(experiment)).verdict, explore(experiment).verdict]).to.deep.equal([
      'pass',
      'pass',
    ]);
  });
});
