/** Nodes converge on the same group state after any sequence of updates, crashes, pauses, partitions, and restarts. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { NodeInfo } from '../../../pkg/services/node-info.ts';
import { longIf, quickOrLong } from '../../support/effort.ts';
import { runGroupConvergenceScenario } from '../../support/services/agreement.ts';
import {
  awaitResponse,
  services,
  valueOf,
  type Member,
  type ResponseCallback,
} from '../../support/services/cluster.ts';
import { SimulatedCluster } from '../../support/services/simulated.ts';

const SEEDS = Array.from({ length: quickOrLong(1, 400) }, (_, i) => i + 1);

/** Creates a service whose `read` method returns the given string. */
const saying = (text: string) => ({
  text,
  read(callback: ResponseCallback): void {
    callback(null, Reflect.get(this, 'text'));
  },
});

/** Starts a program that spawns nodes into the group `crew`, and returns the program and those nodes. */
async function crew(cluster: SimulatedCluster, size: number): Promise<[Member, NodeInfo[]]> {
  const program = await cluster.start();
  await valueOf(cluster, (take) => program.local.groups.put('crew', {}, take));
  const nodes: NodeInfo[] = [];
  for (let i = 0; i < size; i++) {
    const config = { ip: program.node.ip, port: 0 };
    const spawned = await valueOf(cluster, (t) =>
      services(program, 'crew').status.spawn(config, t),
    );
    nodes.push(spawned as NodeInfo);
  }
  return [program, nodes];
}

describe('replicated group state in the simulator', () => {
  for (const seed of SEEDS) {
    it(`eventually converges on every node (seed ${seed})`, async () => {
      const cluster = new SimulatedCluster({ seed, membership: true });
      await runGroupConvergenceScenario(cluster, seed, 40);
      await cluster.end();
    });
  }

  it("reflects the latest update even if an earlier writer's clock is an hour ahead", async () => {
    const fast = 20_001;
    const cluster = new SimulatedCluster({
      membership: true,
      aheadMs: ({ port }) => (port === fast ? 3_600_000 : 0),
    });
    const [first, nodes] = await crew(cluster, 3);
    expect(first.node.port).to.equal(fast);
    const second = await cluster.start();
    const group = await valueOf(cluster, (take) => first.local.groups.get('crew', take));
    await valueOf(cluster, (take) => second.local.groups.put('crew', Object(group), take));
    const told: [Member, string][] = [
      [first, 'one'],
      [second, 'two'],
      [second, 'three'],
    ];
    for (const [program, text] of told) {
      const { routes, comm } = services(program, 'crew');
      await awaitResponse(cluster, (take) => routes.put(saying(text), 'news', take));
      const remote = { service: 'news', method: 'read' };
      const { value } = await awaitResponse(cluster, (take) => comm.send([], remote, take));
      expect(Object.values(Object(value)), text).to.deep.equal(nodes.map(() => text));
    }
  });

  for (const [what, jobs, bytes] of [
    ['after thousands of service removals', 4200, 1],
    ["when the services don't fit in one message", 0, 100_000],
  ] as const) {
    longIf(jobs > 0)(`reaches a node spawned by another program ${what}`, async () => {
      const cluster = new SimulatedCluster({ membership: true });
      const [program] = await crew(cluster, 1);
      const { routes } = services(program, 'crew');
      const names = ['a', 'b', 'c'];
      for (const name of names)
        await awaitResponse(cluster, (take) => routes.put(saying(name.repeat(bytes)), name, take));
      for (let job = 0; job < jobs; job++)
        await awaitResponse(cluster, (take) => routes.rem(`job ${job}`, take));
      const other = await cluster.start();
      const group = await valueOf(cluster, (take) => program.local.groups.get('crew', take));
      await valueOf(cluster, (take) => other.local.groups.put('crew', Object(group), take));
      const node = await valueOf(cluster, (take) =>
        services(other, 'crew').status.spawn({ ip: other.node.ip, port: 0 }, take),
      );
      for (const service of names) {
        const remote = { node: node as NodeInfo, service, method: 'read' };
        expect(await valueOf(cluster, (take) => other.local.comm.send([], remote, take))).to.equal(
          service.repeat(bytes),
        );
      }
    });
  }

  it('is restored on a restarted process before it responds to its first call', async () => {
    const cluster = new SimulatedCluster({ membership: true });
    const [program, [one, two]] = await crew(cluster, 2);
    if (one === undefined || two === undefined) throw new Error('two were started');
    const { routes } = services(program, 'crew');
    await awaitResponse(cluster, (take) => routes.put(saying('hello'), 'news', take));
    cluster.sim.kill(one);
    const answers = new Set<unknown>();
    const read = (): void => {
      const remote = { node: one, service: 'news', method: 'read' };
      program.local.comm.send([], remote, (error, value) => {
        answers.add(error === null ? value : Reflect.get(Object(error), 'code'));
        if (error !== null) read();
      });
    };
    read();
    await valueOf(cluster, (take) => program.local.status.spawn(one, take));
    await cluster.until(() => answers.has('hello'));
    expect([...answers]).to.deep.equal(['ERR_UNREACHABLE', 'hello']);
  });
});
