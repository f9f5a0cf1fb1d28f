import { expect } from 'chai';
import { describe, it } from 'mocha';
import { glomer, runGlomer } from '../../../support/maelstrom/glomers.ts';

const uniqueIds = glomer('unique-ids', 'only');

describe('the unique ID generator', () => {
  it('stays totally available under partition and never issues an ID twice', () => {
    const run = runGlomer(uniqueIds, {
      workload: 'unique-ids',
      nodes: 3,
      rate: 1000,
      timeLimitMs: 3000,
      nemesis: ['partition'],
    });
    expect(run.result).to.include({ 'valid?': true, 'duplicated-count': 0 });
    expect(run.result['attempted-count']).to.be.above(2500);
    expect(run.totallyAvailable).to.equal(true);
    expect(run.serverMessages).to.equal(0);
  });

  it("doesn't reuse IDs after a restart", () => {
    const run = runGlomer(uniqueIds, {
      workload: 'unique-ids',
      nodes: 3,
      rate: 300,
      nemesis: ['kill'],
    });
    expect(run.history.some(({ f }) => f === 'start-kill' || f.includes('kill'))).to.equal(true);
    expect(run.result).to.include({ 'valid?': true, 'duplicated-count': 0 });
  });
});
