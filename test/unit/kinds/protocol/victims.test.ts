import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../pkg/core/ids.ts';
import { Random } from '../../../../pkg/core/random.ts';
import { drawVictims } from '../../../../pkg/kinds/protocol/victims.ts';

describe('drawVictims', () => {
  it('picks some but never all of the honest nodes as the victims of an equivocation', () => {
    const plan = {
      ids: ['n1', 'n2', 'n3'].map(nodeId),
      liars: [nodeId('n1')],
      liarStrategy: 'equivocate',
    } as const;
    const choices = Array.from({ length: 50 }, (_, seed) =>
      drawVictims(plan, Random.fromSeed(seed))
        .filter((id) => id !== 'n1')
        .join(),
    );
    expect([...new Set(choices)]).to.have.members(['n2', 'n3']);
  });
});
