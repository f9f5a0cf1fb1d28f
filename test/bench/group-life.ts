/** Spawns a group of 100, spreads a rumor, calls every member, and stops them. Reports the time in ms to its parent. */
import { createDistribution } from '../../pkg/index.ts';

const MEMBERS = 100;
const address = { ip: '127.0.0.1', port: 0, membership: process.argv[2] === 'detection' };
const status = { service: 'status', method: 'get' };

const distribution = createDistribution(address);
await distribution.node.start();
await distribution.local.groups.put('workers', {});
const workers: typeof distribution.all = Reflect.get(distribution, 'workers');
const startedAt = performance.now();
await Promise.all(Array.from({ length: MEMBERS }, () => workers.status.spawn(address)));
for (const { values } of [
  await workers.gossip.send(['nid'], status).delivered,
  await workers.comm.send(['nid'], status),
])
  if (Object.keys(values).length < MEMBERS) throw new Error("Some members didn't respond");
await workers.status.stop();
process.send?.(performance.now() - startedAt, () => process.disconnect());
