/** Tests the scheduling priority of nodes that share CPUs with the master. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { niceness } from '../../../../pkg/lab/node/yield-to-master.ts';

describe("a node's scheduling priority", () => {
  it("is lower than the master's when nodes far outnumber the CPUs", () => {
    expect(niceness(0, 100, 2)).to.be.above(0);
    expect(niceness(10, 100, 2)).to.be.above(10);
  });

  it("equals the master's when there are few nodes per CPU", () => {
    expect(niceness(0, 7, 2)).to.equal(0);
    expect(niceness(3, 100, 64)).to.equal(3);
  });

  it('never goes beyond the maximum nice value of 19', () => {
    expect(niceness(18, 100, 2)).to.equal(19);
  });
});
