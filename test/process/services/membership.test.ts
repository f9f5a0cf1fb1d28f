/** Membership in the services library, with real processes that are killed, paused, and restarted. */
import { describe } from 'mocha';
import type { MemberChange } from '../../../pkg/services/api.ts';
import type { NodeInfo } from '../../../pkg/services/node-info.ts';
import { freePorts } from '../../support/network/ports.ts';
import { HANG_TIMEOUT_MS } from '../../support/processes/lab-process.ts';
import { valueOf } from '../../support/services/cluster.ts';
import {
  membershipSuite,
  type MembershipFixture,
} from '../../support/services/membership-suite.ts';
import { RealCluster } from '../../support/services/real.ts';

async function crowd(count: number): Promise<MembershipFixture> {
  const changes: MemberChange[] = [];
  let observed = '';
  const cluster: RealCluster = new RealCluster({
    onMember: (observer, change) => {
      if (cluster.sidOf(observer) === observed) changes.push(change);
    },
  });
  const first = await cluster.start();
  observed = first.sid;
  const config = { ip: first.node.ip, bootMs: HANG_TIMEOUT_MS };
  const others = await Promise.all(
    (await freePorts(count - 1)).map((port) => first.local.status.spawn({ ...config, port })),
  );
  const pids = new Map<NodeInfo, number>();
  for (const node of others) {
    const remote = { node, service: 'status', method: 'get' };
    const pid = await valueOf(cluster, (take) => first.local.comm.send(['pid'], remote, take));
    pids.set(node, Number(pid));
  }
  const signal = (node: NodeInfo, name: NodeJS.Signals): Promise<void> => {
    process.kill(pids.get(node) ?? 0, name);
    return Promise.resolve();
  };
  return {
    cluster,
    first,
    others,
    changes,
    now: () => performance.now(),
    kill: (node) => signal(node, 'SIGKILL'),
    pause: (node) => signal(node, 'SIGSTOP'),
    resume: (node) => signal(node, 'SIGCONT'),
    revive: async ({ port }) => {
      await cluster.start({ port });
    },
    end: () => cluster.end(),
  };
}

describe('services library membership over TCP', () => {
  // Failures are normally detected within 3 s, but allow much longer in case the machine is busy with other tests.
  membershipSuite(crowd, HANG_TIMEOUT_MS);
});
