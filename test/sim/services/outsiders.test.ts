/** Which nodes run a call that's gossiped to a group. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis } from '../../../pkg/core/ids.ts';
import { asGroupServices, asLocalServices } from '../../../pkg/runtime/public-types.ts';
import { SimCluster } from '../../support/services/sim-cluster.ts';

const ignore = (): void => undefined;
const addressOf = (k: number) => ({ ip: '127.0.0.1', port: 7000 + k });

function fourNodes() {
  const cluster = new SimCluster({ seed: 1, membership: false });
  const nodes = [0, 1, 2, 3].map((k) => cluster.start(addressOf(k)));
  const ran: [job: unknown, node: number][] = [];
  for (const [k, node] of nodes.entries())
    node.routes.put('jobs', { run: (job: unknown) => ran.push([job, k]) });
  let jobs = 0;

  function wait(ms: number) {
    const { process } = nodes[0]!;
    let isOver = false;
    process.enqueue(() => process.setTimer('test', millis(ms), () => (isOver = true)));
    cluster.until(() => isOver);
  }

  return {
    setView: (owners: number[], members: number[]) => {
      const group = Object.fromEntries(members.map((k) => [`m${k}`, addressOf(k)]));
      for (const k of owners) asLocalServices(nodes[k]!.local).groups.put('g', group, ignore);
      wait(1);
    },
    runnersOfJobFrom: (k: number) => {
      const job = jobs++;
      asGroupServices(nodes[k]!.of('g')).gossip.send(
        [job],
        { service: 'jobs', method: 'run' },
        ignore,
      );
      wait(10_000);
      return ran.flatMap(([each, node]) => (each === job ? node : [])).toSorted((a, b) => a - b);
    },
  };
}

describe('a gossiped call', () => {
  it("doesn't run on an outsider that has gossiped to the group", () => {
    const { setView, runnersOfJobFrom } = fourNodes();
    setView([0, 1, 2, 3], [1, 2, 3]);
    expect(runnersOfJobFrom(0)).to.deep.equal([1, 2, 3]);
    expect(runnersOfJobFrom(1)).to.deep.equal([2, 3]);
  });

  it("doesn't run on a former member until it's added again", () => {
    const { setView, runnersOfJobFrom } = fourNodes();
    for (const members of [
      [0, 1, 2, 3],
      [0, 1, 2],
      [0, 1, 2, 3],
    ]) {
      setView([0, 1, 2, 3], members);
      expect(runnersOfJobFrom(0)).to.deep.equal(members.slice(1));
    }
  });

  it('goes around a ring in which each view lists only the next node', () => {
    const { setView, runnersOfJobFrom } = fourNodes();
    for (const k of [0, 1, 2, 3]) setView([k], [(k + 1) % 4]);
    expect(runnersOfJobFrom(0)).to.deep.equal([1, 2, 3]);
  });

  it("runs on members that don't know the group", () => {
    const { setView, runnersOfJobFrom } = fourNodes();
    setView([0], [0, 1, 2, 3]);
    expect(runnersOfJobFrom(0)).to.deep.equal([1, 2, 3]);
  });
});
