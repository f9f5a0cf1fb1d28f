/**
 * Tests that groups drop and readmit nodes as the failure detector reports changes. The same suite runs on simulated
 * and real nodes.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { MemberChange } from '../../../pkg/services/api.ts';
import type { Group } from '../../../pkg/services/groups/groups.ts';
import type { NodeInfo } from '../../../pkg/services/node-info.ts';
import { awaitResponse, services, valueOf, type Cluster, type Member } from './cluster.ts';
import { startTestRumor } from './rumor-ears.ts';

/** A group of nodes, with ways to inject faults into any node except the first. */
export interface MembershipFixture {
  readonly cluster: Cluster;
  readonly first: Member;
  readonly others: readonly NodeInfo[];
  /** The membership changes that the first node has observed. */
  readonly changes: readonly MemberChange[];
  /** Returns the current time in ms. */
  readonly now: () => number;
  readonly kill: (node: NodeInfo) => Promise<void>;
  readonly pause: (node: NodeInfo) => Promise<void>;
  readonly resume: (node: NodeInfo) => Promise<void>;
  /** Starts a new process, with no known peers, at the address of a node that has exited. */
  readonly revive: (node: NodeInfo) => Promise<void>;
  readonly end: () => Promise<void>;
}

/** @param detectMs The time limit for every node to detect an unresponsive node. */
export function membershipSuite(
  open: (count: number) => Promise<MembershipFixture>,
  detectMs: number,
): void {
  const largeScaleTest = (
    title: string,
    count: number,
    run: (crowd: MembershipFixture) => Promise<void>,
  ): void => {
    it(title, async () => {
      const crowd = await open(count);
      try {
        await run(crowd);
      } finally {
        await crowd.end();
      }
    });
  };

  describe('the "all" group', () => {
    largeScaleTest(
      'has the same members on every node after one node adds the others',
      6,
      async (crowd) => {
        await untilSeen(crowd, 'all', everybody(crowd));
        expect(crowd.changes.map(({ state }) => state)).to.deep.equal(
          crowd.others.map(() => 'alive'),
        );
        expect(crowd.changes.map(({ sid }) => sid)).to.have.members(
          crowd.others.map((node) => crowd.cluster.sidOf(node)),
        );
      },
    );

    largeScaleTest(
      'drops a killed node on every surviving node, and so does a custom group',
      5,
      async (crowd) => {
        await together(crowd);
        const [dead, ...living] = crowd.others;
        await crowd.kill(the(dead));
        await untilSeen(crowd, 'all', [crowd.first.node, ...living], living);
        await untilSeen(crowd, 'crew', [crowd.first.node, ...living], living);
        expect(statesOf(crowd, the(dead)).at(-1)).to.equal('dead');
        for (const node of living) expect(statesOf(crowd, node)).to.not.include('dead');
      },
    );

    largeScaleTest(
      'drops a paused node within the detection time, and readmits it when it resumes',
      5,
      async (crowd) => {
        await together(crowd);
        const [paused, ...rest] = crowd.others;
        const before = crowd.now();
        await crowd.pause(the(paused));
        await untilSeen(crowd, 'all', [crowd.first.node, ...rest], rest);
        expect(crowd.now() - before, 'ms').to.be.at.most(detectMs);
        await untilSeen(crowd, 'crew', [crowd.first.node, ...rest], rest);
        await crowd.resume(the(paused));
        await untilSeen(crowd, 'all', everybody(crowd));
        await untilSeen(crowd, 'crew', everybody(crowd));
        expect(statesOf(crowd, the(paused))).to.include.members(['suspect', 'dead']);
        expect(statesOf(crowd, the(paused)).at(-1)).to.equal('alive');
        for (const node of rest) expect(statesOf(crowd, node)).to.not.include('dead');
      },
    );

    largeScaleTest('readmits a node that restarts at the same address', 4, async (crowd) => {
      await together(crowd);
      const [dead, ...living] = crowd.others;
      await crowd.kill(the(dead));
      await untilSeen(crowd, 'all', [crowd.first.node, ...living], living);
      await crowd.revive(the(dead));
      await untilSeen(crowd, 'all', everybody(crowd));
      await untilSeen(crowd, 'crew', everybody(crowd));
    });

    largeScaleTest(
      "readmits a restarted node with its groups' custom services restored",
      4,
      async (crowd) => {
        await together(crowd);
        const { cluster, first } = crowd;
        const crew = services(first, 'crew');
        const put = (name: string) =>
          awaitResponse(cluster, (take) => crew.routes.put({ three }, name, take));
        for (const name of ['kept', 'gone']) expect((await put(name)).error).to.deep.equal({});
        await awaitResponse(cluster, (take) => crew.routes.rem('gone', take));
        const [dead, ...living] = crowd.others;
        await crowd.kill(the(dead));
        await untilSeen(crowd, 'crew', [first.node, ...living], living);
        await crowd.revive(the(dead));
        await untilSeen(crowd, 'crew', everybody(crowd));
        const call = (service: string) =>
          awaitResponse(cluster, (take) => crew.comm.send([], { service, method: 'three' }, take));
        const { error, value } = await call('kept');
        expect(error).to.deep.equal({});
        expect(Object.values(Object(value))).to.deep.equal([3, 3, 3, 3]);
        expect(Object.keys(Object((await call('gone')).error))).to.have.length(4);
      },
    );

    largeScaleTest(
      "readmits a node that's stopped and immediately respawned, whichever node spawns it",
      4,
      async (crowd) => {
        await together(crowd);
        const { cluster, first } = crowd;
        const [again, other] = [the(crowd.others[0]), the(crowd.others[1])];
        const on = (node: NodeInfo, method: string, ...args: unknown[]) => {
          const remote = { node, service: 'status', method, timeoutMs: SEEN_MS };
          return valueOf(cluster, (take) => first.local.comm.send(args, remote, take));
        };
        for (const starter of [first.node, other]) {
          await on(again, 'stop');
          await on(starter, 'spawn', { ...again, bootMs: SEEN_MS });
          expect(await on(again, 'get', 'sid'), 'the first call').to.equal(cluster.sidOf(again));
          await untilSeen(crowd, 'all', everybody(crowd));
          await untilSeen(crowd, 'crew', everybody(crowd));
        }
        await on(again, 'stop');
      },
    );

    largeScaleTest(
      'drops a node that leaves through status.stop(), without ever suspecting it',
      4,
      async (crowd) => {
        await together(crowd);
        const [leaving, ...living] = crowd.others;
        const remote = { node: the(leaving), service: 'status', method: 'stop' };
        await valueOf(crowd.cluster, (take) => crowd.first.local.comm.send([], remote, take));
        await untilSeen(crowd, 'all', [crowd.first.node, ...living], living);
        const states = statesOf(crowd, the(leaving));
        expect(states.at(-1)).to.equal('left');
        expect(states, 'nobody had to find out').to.not.include('suspect');
      },
    );

    largeScaleTest(
      'excludes a node that the user removed until the user adds it again',
      3,
      async (crowd) => {
        await together(crowd);
        const { cluster, first } = crowd;
        const [unwanted, other] = [the(crowd.others[0]), the(crowd.others[1])];
        const sid = cluster.sidOf(unwanted);
        await valueOf(cluster, (take) => first.local.groups.rem('all', sid, take));
        // Have the node declared dead, then let it come back. Its return must not undo the user's removal.
        await crowd.pause(unwanted);
        await cluster.until(() => statesOf(crowd, unwanted).at(-1) === 'dead');
        await crowd.resume(unwanted);
        await cluster.until(() => statesOf(crowd, unwanted).at(-1) === 'alive');
        await untilSeen(crowd, 'all', [first.node, other], []);
        await untilSeen(crowd, 'all', everybody(crowd), [other], false);
        await untilSeen(crowd, 'crew', everybody(crowd), [other]);
        await valueOf(cluster, (take) => first.local.groups.add('all', unwanted, take));
        await untilSeen(crowd, 'all', everybody(crowd));
      },
    );

    largeScaleTest(
      'readmits a resumed node, which stays out of a custom group that was recreated without it',
      3,
      async (crowd) => {
        await together(crowd);
        const { cluster, first } = crowd;
        const [paused, other] = [the(crowd.others[0]), the(crowd.others[1])];
        await crowd.pause(paused);
        await untilSeen(crowd, 'crew', [first.node, other], [other]);
        const without = groupOf(cluster, [first.node, other]);
        await valueOf(cluster, (take) => first.local.groups.put('crew', without, take));
        await crowd.resume(paused);
        await untilSeen(crowd, 'crew', everybody(crowd), [other], false);
        await untilSeen(crowd, 'all', everybody(crowd));
        await untilSeen(crowd, 'crew', [first.node, other], []);
      },
    );
  });

  describe('<gid>.gossip.send with failure detection', () => {
    largeScaleTest("waits for an unresponsive node until it's declared dead", 5, async (crowd) => {
      await together(crowd);
      const { cluster, first } = crowd;
      const [paused, ...rest] = crowd.others;
      const ear = { hear: three };
      await awaitResponse(cluster, (take) => services(first, 'crew').routes.put(ear, 'ear', take));
      await crowd.pause(the(paused));
      const answers = startTestRumor(first, ['psst']);
      await cluster.until(() => answers.delivered.length > 0);
      const [delivered] = answers.delivered;
      const sid = cluster.sidOf(the(paused));
      expect(Object.keys(Object(delivered?.error))).to.deep.equal([sid]);
      expect(Object(delivered?.error)[sid]).to.have.property('code', 'ERR_LEFT');
      expect(Object.keys(Object(delivered?.value))).to.have.members(
        rest.map((node) => cluster.sidOf(node)),
      );
      // Membership listeners are notified in a later turn of the event loop.
      await cluster.until(() => statesOf(crowd, the(paused)).at(-1) === 'dead');
      await crowd.resume(the(paused));
    });
  });
}

/** This function is sent to other nodes as source code. */
function three(): number {
  return 3;
}

/** An upper bound on how long a change takes to reach every node, in ms. */
const SEEN_MS = 20_000;

function the(node: NodeInfo | undefined): NodeInfo {
  if (node === undefined) throw new Error('there are not so many nodes');
  return node;
}

function everybody({ first, others }: MembershipFixture): NodeInfo[] {
  return [first.node, ...others];
}

function groupOf(cluster: Cluster, nodes: readonly NodeInfo[]): Group {
  return Object.fromEntries(nodes.map((node) => [cluster.sidOf(node), node]));
}

function statesOf({ changes, cluster }: MembershipFixture, node: NodeInfo): string[] {
  const sid = cluster.sidOf(node);
  return changes.filter((change) => change.sid === sid).map(({ state }) => state);
}

/** Waits until all nodes know each other, then gives each one a `crew` group that contains them all. */
async function together(crowd: MembershipFixture): Promise<void> {
  const { cluster, first } = crowd;
  await untilSeen(crowd, 'all', everybody(crowd));
  const group = groupOf(cluster, everybody(crowd));
  await valueOf(cluster, (take) => first.local.groups.put('crew', group, take));
  const { error } = await awaitResponse(cluster, (take) => {
    services(first, 'crew').groups.put('crew', group, take);
  });
  expect(error).to.deep.equal({});
}

/**
 * Waits until the group contains exactly `nodes`, as seen by the first node and by each node in `by`.
 * @param own Whether to check the first node's view.
 */
async function untilSeen(
  crowd: MembershipFixture,
  gid: string,
  nodes: readonly NodeInfo[],
  by: readonly NodeInfo[] = crowd.others,
  own = true,
): Promise<void> {
  const { cluster } = crowd;
  const expected = nodes.map((node) => cluster.sidOf(node)).toSorted();
  const end = crowd.now() + SEEN_MS;
  for (const node of own ? [crowd.first.node, ...by] : by) {
    for (let seen: string[] = []; !sameTexts(seen, expected);) {
      const what = `${gid} at ${node.port}: ${seen.join(' ')}; not ${expected.join(' ')}`;
      expect(crowd.now(), what).to.be.at.most(end);
      await cluster.settle();
      seen = await viewOf(crowd, node, gid);
    }
  }
}

/** Returns the short IDs in a node's view of a group, or an empty list if the node doesn't respond. */
async function viewOf(
  { cluster, first }: MembershipFixture,
  node: NodeInfo,
  gid: string,
): Promise<string[]> {
  const remote = { node, service: 'groups', method: 'get', timeoutMs: 1000 };
  const { value } = await awaitResponse(cluster, (take) =>
    first.local.comm.send([gid], remote, take),
  );
  return Object.keys(Object(value)).toSorted();
}

function sameTexts(a: readonly string[], b: readonly string[]): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
