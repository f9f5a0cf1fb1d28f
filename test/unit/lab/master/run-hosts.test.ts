import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../pkg/core/ids.ts';
import type { NodePlace } from '../../../../pkg/experiment/schema/nodes.ts';
import { RunHosts } from '../../../../pkg/lab/master/run-hosts.ts';
import { SMALL, agreementConfig } from '../../../support/experiments/config.ts';
import { planRun } from '../../../../pkg/lab/planner.ts';

const place = (fields: Partial<NodePlace>): NodePlace => ({
  id: nodeId('n1'),
  ip: '127.0.0.1',
  port: 0,
  ...fields,
});

describe("a node's address in a multi-host run", () => {
  const { plan } = planRun(agreementConfig({ file: 'x.yaml', text: SMALL }), 1).setup;

  it("defaults to the master's address when the node has no host", async () => {
    const hosts = new RunHosts(['env'], []);
    expect(await hosts.open({ ip: '10.0.0.1', port: 7000 }, plan)).to.equal('');
    for (const ip of ['127.0.0.1', '0.0.0.0']) {
      const placed = { ...place({ ip: '10.0.0.1' }), listen: '0.0.0.0' };
      expect(hosts.nodeInfoFor(place({ ip })), ip).to.deep.equal(placed);
    }
  });

  it('is the one that it listens on when the experiment sets only that', () => {
    const given = place({ host: 'alpha', listen: '10.0.0.3' });
    expect(new RunHosts(['env'], []).nodeInfoFor(given)).to.deep.equal({
      ...given,
      ip: '10.0.0.3',
    });
  });

  it('is the configured address when the experiment sets one', () => {
    const hosts = new RunHosts(['env'], []);
    const given = place({ ip: '10.0.0.2', host: 'alpha' });
    expect(hosts.nodeInfoFor(given)).to.deep.equal({ ...given, listen: '0.0.0.0' });
    const listening = { ...given, listen: '10.0.0.3' };
    expect(hosts.nodeInfoFor(listening)).to.deep.equal(listening);
  });
});

describe('RunHosts with many hosts', () => {
  const { plan } = planRun(agreementConfig({ file: 'x.yaml', text: SMALL }), 1).setup;
  const places = Array.from({ length: 12 }, (_, i) => place({ host: `host${i}` }));
  const master = { ip: '127.0.0.1', port: 0 };

  it('launches every host, fewer than 10 at a time @slow', async () => {
    const hosts = new RunHosts(['false'], places);
    const opened = hosts.open(master, plan);
    expect(hosts.agents.all).to.have.length.within(2, 9);
    expect(await opened).to.include('host11');
    expect(hosts.pending).to.deep.equal([]);
  });

  it('stops launching hosts once the run ends @slow', async () => {
    const hosts = new RunHosts(['false'], places);
    const opened = hosts.open(master, plan);
    hosts.close();
    await opened;
    expect(hosts.agents.all).to.have.length.within(2, 9);
  });
});
