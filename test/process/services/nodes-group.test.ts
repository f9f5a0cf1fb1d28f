/** The groups, status, and gossip services of a run's real processes. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, type Cluster } from '../../../pkg/lab/index.ts';
import { until } from '../../support/processes/lab-process.ts';

type Address = { ip: string; port: number };

const agreementOf = (count: number) =>
  ({
    experiment: 'agreement',
    nodes: { count },
    agreement: { f: (count - 1) / 2, stop: { after: 5 } },
  }) as const;

// oxlint-disable-next-line typescript/no-explicit-any -- each method responds with a different type
function call({ local }: Cluster, node: Address, path: string, ...args: unknown[]): Promise<any> {
  const [gid, service, method] = path.split('.') as [string, string, string];
  return local.comm.send(args, { node, gid, service, method });
}

const PUT = { service: 'groups', method: 'put' };
let rumors = 0;

async function expectServices(cluster: Cluster, ...ids: string[]) {
  const members = await cluster.local.groups.get('nodes');
  expect(members).to.have.keys(ids);
  expect((await cluster.nodes.status.get('buffered')).values).to.have.keys(ids);
  const first = `mark${rumors++}`;
  await cluster.nodes.gossip.send([first, {}], PUT).delivered;
  expect((await cluster.nodes.groups.get(first)).values).to.have.keys(ids);
  for (const origin of Object.values(members)) {
    expect(await call(cluster, origin, 'local.groups.get', 'nodes')).to.deep.equal(members);
    expect((await call(cluster, origin, 'nodes.status.get', 'buffered')).values).to.have.keys(ids);
    const mark = `mark${rumors++}`;
    await call(cluster, origin, 'local.groups.put', mark, {});
    // Only a rumor's own sender can wait for its delivery.
    await call(cluster, origin, 'nodes.gossip.send', [mark, {}], PUT);
    await until(
      'the rumor',
      async () => Object.keys((await cluster.nodes.groups.get(mark)).errors).length === 0,
    );
  }
}

describe("a run's nodes group", () => {
  it('serves every process across a crash and a restart', async () => {
    const { verdict, summary, tcp } = await run(agreementOf(3), {
      async during(cluster) {
        await expectServices(cluster, 'n1', 'n2', 'n3');
        await cluster.restart('n1');
        await expectServices(cluster, 'n2', 'n3');
        await cluster.heal();
        await expectServices(cluster, 'n1', 'n2', 'n3');
      },
    });
    expect(verdict, summary).to.equal('pass');
    // The new process also hears the rumors that the old one started, and must survive them.
    expect(summary).to.include('across 3 nodes');
    expect(tcp).to.deep.equal({ processes: 3 + 1, connections: 3 + 2 });
  });

  it("drops a crashed node, but doesn't let a caller change its members @slow", async () => {
    const { verdict, summary } = await run(agreementOf(5), {
      async during(cluster) {
        const before = await cluster.local.groups.get('nodes');
        const master = { ip: '127.0.0.1', port: await cluster.local.status.get('port') };
        await cluster.crash('n5');
        const changes = { del: [], rem: ['n3'], add: [before['n5']], put: [before] };
        for (const node of [master, before['n2']!]) {
          for (const [method, args] of Object.entries(changes)) {
            const error = await call(
              cluster,
              node,
              `local.groups.${method}`,
              'nodes',
              ...args,
            ).catch((e) => e);
            expect(error.code, method).to.equal('ERR_RESERVED');
          }
          await call(
            cluster,
            node,
            'local.groups.put',
            'nodes',
            await cluster.local.groups.get('nodes'),
          );
        }
        await expectServices(cluster, 'n1', 'n2', 'n3', 'n4');
      },
    });
    expect(verdict, summary).to.equal('pass');
  });

  for (const scope of ['local', 'nodes'] as const) {
    it(`ends the run cleanly when the master gets ${scope}.status.stop @slow`, async () => {
      const { verdict, cause } = await run(agreementOf(5), {
        during: (cluster) => cluster[scope].status.stop(),
      });
      expect(verdict).to.equal('unknown');
      expect(cause).to.include('status.stop');
    });
  }

  it('counts a stopped node as one crash @slow', async () => {
    const { verdict, summary, nodes } = await run(agreementOf(3), {
      async during(cluster) {
        const members = () => cluster.local.groups.get('nodes');
        await call(cluster, (await members())['n1']!, 'local.status.stop');
        await until('n1 to leave', async () => !('n1' in (await members())));
      },
    });
    expect(verdict, summary).to.equal('pass');
    expect(nodes.filter(({ fate }) => fate !== 'correct')).to.have.lengthOf(1);
  });

  it('says that a run accepts no code @slow', async () => {
    const running = run(agreementOf(3), {
      during: ({ nodes }) => nodes.routes.put({ hello: () => 'hi' }, 'greeter'),
    });
    expect(await running.catch(String)).to.include('never accept code');
  });
});
