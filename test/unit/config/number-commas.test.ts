/**
 * A number that contains a comma must never be silently split in two, and the error or warning must suggest the number
 * that the user meant.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { expectConfigRejected, SMALL, type Issue } from '../../support/experiments/config.ts';

const withInputs = (inputs: string): string =>
  `experiment: agreement\nnodes:\n  inputs: ${inputs}\nagreement: {f: 0}\n`;

describe('a comma inside a number', () => {
  const REFUSED: readonly (readonly [text: string, ...issues: Issue[]])[] = [
    [withInputs('[7,\n    1,000]'), ['4:5', '1,000', '1000 or 1.']],
    [withInputs('[0,05]'), ['3:12', 'write 0.05.']],
    [withInputs('0.1, 0.5,0.9'), ['3: nodes.inputs = "0.1, 0.5,0.9"', '[0.1, 0.5, 0.9]']],
    [`${SMALL}network: {loss: 0,01}`, ['7:17', '0,01', 'Write 0.01.']],
    [`${SMALL}master: {runMs: 1,200,000}`, ['7:17', 'Write 1200000.']],
    [
      `${SMALL}network: {delayMs: {min: 1,000, max: 2,000}}`,
      ['7:26', '1000 or 1.'],
      ['7:38', '2000 or 2.'],
    ],
    [`${SMALL}sweep: {agreement.f: 0,1,2}`, ['7:22', '[0, 1, 2]']],
    [`${SMALL}  epsilon: 0,001`, ['7: agreement.epsilon = "0,001"', 'Write 0.001.']],
    [`${SMALL}  maxRounds: 1,500`, ['7: agreement.maxRounds = "1,500"', 'Write 1500.']],
  ];
  for (const [text, ...issues] of REFUSED) {
    it(`is rejected in ${JSON.stringify(text.replace(SMALL, '').replace(/^[^]*inputs/, 'inputs'))}`, () =>
      expectConfigRejected(text, issues));
  }

  for (const [list, inputs] of [
    ['[0,4,8]', [0, 4, 8]],
    ['[0,1]', [0, 1]],
    ['[5,1,-5,1]', [5, 1, -5, 1]],
    ['[5,1,.5,2,1]', [5, 1, 0.5, 2, 1]],
    ['[08,09,10]', [8, 9, 10]],
    ['[1,2,3,\n    4,5,6]', [1, 2, 3, 4, 5, 6]],
    ['[0.5,0.25, 1]', [0.5, 0.25, 1]],
  ] as const) {
    it(`is treated as a list separator, without a warning, in ${JSON.stringify(list)}`, () => {
      const config = loadConfig({ file: 'x.yaml', text: withInputs(list) });
      expect(config.nodes).to.deep.include({ inputs });
      expect(config.fromFiles?.warnings).to.equal(undefined);
    });
  }

  it('triggers a warning when it could also be a list separator with a missing space', () => {
    const config = loadConfig({ file: 'x.yaml', text: withInputs('[1,5, 3]') });
    expect(config.nodes).to.deep.include({ inputs: [1, 5, 3] });
    expect(config.fromFiles?.warnings?.join()).to.match(/^Line 3: .*1,5.*write 1\.5\./);
  });

  it("triggers a warning when it's ambiguous in a --set option", () => {
    const { fromFiles } = loadConfig({
      file: 'x.yaml',
      text: withInputs('[1]'),
      overrides: { sets: ['nodes.inputs=[1,5, 3]'] },
    });
    expect(fromFiles?.warnings?.join()).to.match(/^--set nodes.inputs=.*write 1\.5\./);
  });
});
