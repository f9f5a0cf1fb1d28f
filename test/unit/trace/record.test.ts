import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../pkg/core/ids.ts';
import { sortRecords } from '../../../pkg/trace/record.ts';

describe('sortRecords', () => {
  it("preserves a node's record order when its clock goes backward after a restart", () => {
    const records = [
      { node: nodeId('n1'), seq: 0, at: 2800, kind: 'save' },
      { node: nodeId('n2'), seq: 0, at: 100, kind: 'save' },
      { node: nodeId('n1'), seq: 1, at: 40, kind: 'save' },
    ];
    const sorted = sortRecords(records).map(({ node, seq, at }) => `${node} ${seq} ${at}`);
    expect(sorted).to.deep.equal(['n2 0 100', 'n1 0 2800', 'n1 1 2800']);
  });
});
