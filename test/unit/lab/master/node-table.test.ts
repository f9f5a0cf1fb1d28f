import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../pkg/core/ids.ts';
import { NodeEntry, NodeTable } from '../../../../pkg/lab/master/node-table.ts';
import { ids } from '../../../support/fakes.ts';

type Event = Parameters<NodeEntry['fire']>[0];

function after(...events: Event[]): NodeEntry {
  const entry = new NodeEntry(nodeId('n1'));
  for (const event of events) expect(entry.fire(event), event).to.equal(true);
  return entry;
}

describe('NodeTable', () => {
  it("contains only the experiment's nodes", () => {
    const table = new NodeTable(ids('n1', 'n2'));
    expect(table.idsIn('starting')).to.deep.equal(['n1', 'n2']);
    expect(table.get(nodeId('n3'))).to.equal(undefined);
  });

  it('ignores a second exit of the same process', () => {
    expect(after('join', 'die').fire('die')).to.equal(false);
  });

  it('ignores a "drain" event for a process that never started the experiment', () => {
    expect(after('join', 'ready').fire('drain')).to.equal(false);
  });

  it("resets a node's process state on restart but keeps its count of trace records", () => {
    const entry = after('join', 'ready', 'go', 'die');
    entry.records = 7;
    entry.process.kill = { willRestart: true };
    entry.fire('restart');
    expect(entry.process).to.deep.equal({ isRestart: true });
    expect(entry.records).to.equal(7);
  });

  it('still lists a node as reachable after its "crash" event, but omits it from liveAddresses()', () => {
    const table = new NodeTable(ids('n1', 'n2'));
    for (const entry of table.in('starting')) {
      for (const event of ['join', 'ready', 'go'] as const) entry.fire(event);
      entry.process.address = { id: entry.id, ip: '127.0.0.1', port: 1 };
    }
    table.get(nodeId('n1'))?.fire('crash');
    expect(table.reachable).to.deep.equal(['n1', 'n2']);
    expect(table.liveAddresses().map(({ id }) => id)).to.deep.equal(['n2']);
  });
});
