/** The priority of nodes that share the processors with their master. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { niceness } from '../../../../pkg/lab/node/yield-to-master.ts';

describe('the priority of nodes', () => {
  it('is below that of the master where they crowd the processors', () => {
    expect(niceness(0, 100, 2)).to.be.above(0);
    expect(niceness(10, 100, 2)).to.be.above(10);
  });

  it('is that of the master where there are few: other programs are not to go first', () => {
    expect(niceness(0, 7, 2)).to.equal(0);
    expect(niceness(3, 100, 64)).to.equal(3);
  });

  it('stays within what the system knows', () => {
    expect(niceness(18, 100, 2)).to.equal(19);
  });
});
