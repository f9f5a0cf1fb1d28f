import { expect } from 'chai';
import { describe, it } from 'mocha';
import { FaultBudget, type NodeFailures } from '../../../pkg/checkers/fault-budget.ts';
import { nodeId } from '../../../pkg/core/ids.ts';
import { expectMentions } from '../../support/facts.ts';

const node = (id: string, fields: Partial<NodeFailures>): NodeFailures => ({
  id: nodeId(id),
  dead: false,
  isRestarting: false,
  restarts: 0,
  diedUnplanned: false,
  ...fields,
});

const NODES = [
  node('n1', { restarts: 2 }),
  node('n2', { dead: true, isRestarting: true }),
  node('n3', { dead: true, diedUnplanned: true }),
  node('n4', { dead: true }),
  node('n5', {}),
];

describe('FaultBudget', () => {
  const liars = [nodeId('n4')];

  it('counts a crashed Byzantine node once, and counts restarted nodes only when countsRestarts is set', () => {
    expect(new FaultBudget({ f: 1, liars }).faultyAmong(NODES)).to.deep.equal(['n3', 'n4']);
    const strict = new FaultBudget({ f: 1, liars, countsRestarts: true });
    expect(strict.faultyAmong(NODES)).to.deep.equal(['n1', 'n2', 'n3', 'n4']);
  });

  it('is exceeded only when more than f nodes are faulty and a crash was unplanned', () => {
    expect(new FaultBudget({ f: 2, liars }).excessAmong(NODES)).to.equal(undefined);
    expectMentions(new FaultBudget({ f: 1, liars }).excessAmong(NODES) ?? '', 'n3', 2, 1);
    const planned = NODES.filter(({ diedUnplanned }) => !diedUnplanned);
    expect(new FaultBudget({ f: 0, liars }).excessAmong(planned)).to.equal(undefined);
  });
});
