/** Spawns a group of 100, spreads a rumor, calls every member, and stops them. Reports the time in ms to its parent. */
import { createDistribution } from '../../pkg/index.ts';

const MEMBERS = 100;
const address = { ip: '127.0.0.1', port: 0, membership: process.argv[2] === 'detection' };
const status = { service: 'status', method: 'get' };

const distribution = createDistribution(address);
await distribution.node.start();
const { all } = distribution;
const startedAt = performance.now();
await Promise.all(Array.from({ length: MEMBERS }, () => all.status.spawn(address)));
for (const { values } of [
  await all.gossip.send(['nid'], status).delivered,
  await all.comm.send(['nid'], status),
])
  if (Object.keys(values).length <= MEMBERS) throw new Error("Some members didn't respond");
await all.status.stop();
process.send?.(performance.now() - startedAt, () => process.disconnect());
