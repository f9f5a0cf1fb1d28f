import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../pkg/core/ids.ts';
import { LinkStates } from '../../../pkg/trace/link-states.ts';

const IDS = ['n1', 'n2', 'n3'].map(nodeId);

const partition = (direction: 'in' | 'out', from: number, to: number) =>
  ({ action: { kind: 'partition', direction }, nodes: IDS.slice(0, 1), from, to }) as const;

describe('LinkStates', () => {
  it('counts a node as isolated only while both directions are cut', () => {
    const links = new LinkStates([partition('in', 0, 20), partition('out', 10, 30)]);
    expect(links.isolations(IDS)).to.deep.equal([{ id: 'n1', from: 10, to: 20 }]);
  });
});
