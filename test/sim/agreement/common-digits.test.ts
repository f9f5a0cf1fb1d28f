/** Values that share many leading digits, such as timestamps and map coordinates. */
import { expect } from 'chai';
import { before, describe, it } from 'mocha';
import { runSummary } from '../../../pkg/cli/view/summary.ts';
import { configOf } from '../../../pkg/config/load.ts';
import { play, type PlayedRun } from '../../../pkg/lab/play/play.ts';
import { expectMentions } from '../../support/facts.ts';

const CASES = {
  timestamps: {
    inputs: [
      '1700000000.12',
      '1700000000.125',
      '1700000000.133',
      '1700000000.101',
      '1700000000.111',
    ],
    agreed: '1700000000.118',
    fields: (inputs: readonly string[]) => ({
      experiment: 'agreement',
      nodes: { inputs: inputs.map(Number) },
      agreement: { model: 'sync-byzantine', rule: 'midpoint', f: 1, epsilon: 0.001 },
    }),
  },
  'map coordinates': {
    inputs: ['47.37639', '47.37645', '47.37651', '47.3763', '47.37661', '47.37629'],
    agreed: '47.3764',
    fields: (inputs: readonly string[]) => ({
      experiment: 'vectors',
      nodes: { count: inputs.length },
      vectors: { f: 1, epsilon: 0.000_01, inputs: inputs.map((first) => [Number(first), 8.54]) },
    }),
  },
};

for (const [name, { inputs, agreed, fields }] of Object.entries(CASES)) {
  describe(`the output of an agreement run on ${name}`, () => {
    let run: PlayedRun;
    before(async () => {
      const config = configOf({ engine: 'sim', ...fields(inputs) }, { folder: '.' });
      run = await play(config, { seed: 1 });
    });

    it('shows enough digits to distinguish the inputs in the terminal', () => {
      const text = runSummary(run.result, 'here', {
        colour: false,
        columns: undefined,
        details: true,
      });
      expectMentions(text, ...inputs);
    });

    it('shows the agreed value with the precision that epsilon requires', () => {
      expect(run.page.summary).to.include(agreed);
    });

    it('shows enough digits to distinguish the inputs in the report', () => {
      const messages = run.page.figures.find((figure) => figure.kind === 'messages');
      const begun = messages?.events.filter(({ text }) => text.includes('round 0')) ?? [];
      expectMentions(begun.map(({ text }) => text).join('\n'), ...inputs);
    });

    it('shows enough digits to distinguish the inputs in the playground', () => {
      const held = run.stage.nodes.map(({ holds }) => holds[0]?.text);
      expect(new Set(held)).to.have.property('size', inputs.length);
    });
  });
}
