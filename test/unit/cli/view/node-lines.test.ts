import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeLine } from '../../../../pkg/cli/view/node-lines.ts';
import { nodeId } from '../../../../pkg/core/ids.ts';
import { expectMentions } from '../../../support/facts.ts';

describe('nodeLine', () => {
  const id = nodeId('alice');

  it('describes a round, a decision, and a planned crash', () => {
    expectMentions(
      nodeLine(id, { kind: 'round', round: 2, value: 0.25 })!,
      'alice',
      'round 2',
      0.25,
    );
    expectMentions(nodeLine(id, { kind: 'decide', round: 3, value: '1/3' })!, 'decided', '1/3');
    expectMentions(nodeLine(id, { kind: 'crash', afterSends: 9 })!, 'planned', 9);
  });

  it('truncates a long decision to one line, and ignores events that only checks use', () => {
    expect(nodeLine(id, { kind: 'decide', value: 'x'.repeat(8000) })).to.have.length.below(80);
    expect(nodeLine(id, { kind: 'estimate', rounds: 3 })).to.equal(undefined);
  });
});
