import { expect } from 'chai';
import { describe, it } from 'mocha';
import { main } from '../../../../pkg/cli/maelstrom.ts';
import { captured } from '../../../support/processes/capture.ts';
import { expectMentions } from '../../../support/facts.ts';
import { didYouMean } from '../../../support/texts.ts';

describe('maelstrom compare', () => {
  it('prints a row of metrics for each combination of --worlds and --variants', async () => {
    const small = ['--node-count', '3', '--time-limit', '2', '--rate', '40', '--latency', '20'];
    const worlds = ['--worlds', 'virtual,sim', '--variants', 'direct,star'];
    const { code, out } = await captured(() => main(['compare', ...small, ...worlds]));
    expect(code).to.equal(0);
    // Each of the four combinations appears once in a progress line and once in the table.
    expect(out.match(/virtual|sim/g)?.length).to.equal(8);
    expect(out).to.not.include('NaN');
  });

  it('suggests valid values when --worlds or --variants is misspelled', async () => {
    const world = await captured(() => main(['compare', '--worlds', 'tpc']));
    expect(world.code).to.equal(64);
    expectMentions(world.err, '--worlds', 'tpc', 'stdio', 'virtual', 'tcp', 'sim');
    const variant = await captured(() => main(['compare', '--variants', 'directt']));
    expectMentions(variant.err, '--variants', 'directt', didYouMean('direct'));
  });
});
