import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis, nodeId, type NodeId } from '../../../../pkg/core/ids.ts';
import { CoordinateRounds } from '../../../../pkg/services/agreement/coordinates.ts';
import { asAgreeSettings } from '../../../../pkg/services/agreement/settings.ts';

describe('CoordinateRounds', () => {
  it('converges within epsilon under a worst-case schedule where each round only halves the spread', () => {
    const ids = ['n1', 'n2', 'n3'].map(nodeId);
    const settings = asAgreeSettings({ f: 1, epsilon: 0.01, range: [0, 100] }, 3, millis(1));
    const inFlight: { from: NodeId; to: NodeId; body: unknown }[] = [];
    const decisions: number[] = [];
    const members = ids.map(
      (self) =>
        new CoordinateRounds(
          { self, ids, settings, input: [self === 'n1' ? 0 : 100] },
          {
            // Drop n1's messages, as if they always arrived too late. The others never see its value, so only n1's
            // value changes.
            send: (to, body) => void (self !== 'n1' && inFlight.push({ from: self, to, body })),
            decide: (value) => decisions.push(...value),
          },
        ),
    );
    for (const member of members) member.start(millis(0));
    for (const { from, to, body } of inFlight)
      members[ids.indexOf(to)]?.receive(from, body, millis(0));
    expect(decisions).to.have.length(3);
    expect(Math.max(...decisions) - Math.min(...decisions)).to.be.within(0.001, 0.01);
  });
});
