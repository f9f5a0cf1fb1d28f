import { expect } from 'chai';
import { describe, it } from 'mocha';
import { configOf } from '../../../../pkg/config/load.ts';
import { play } from '../../../../pkg/lab/play/play.ts';
import { inlineProtocols } from '../../../support/experiments/inline-protocol.ts';

describe('the chart in play', () => {
  const inline = inlineProtocols();

  it("shows a failing protocol's numbers, even if the failed check doesn't name them", async () => {
    const experiment = inline(`export default {
      start(node) { node.state.level = 0; node.after(10, 'rise'); },
      timer(node) { node.state.level = 5; node.decide(1); },
      checks: { never: () => false },
    };`);
    const { result, chart } = await play(configOf(experiment, { folder: '.' }), { seed: 1 });
    expect(result.verdict).to.equal('fail');
    expect(chart).to.deep.nested.include({ kind: 'lines', 'y.name': 'level' });
  });
});
