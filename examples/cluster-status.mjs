// Asks a running cluster for its members and their progress, through the services that the master and the nodes share.
// Start a slow run from its launch scripts, and give this program their folder:
//
//   node cmd/run.js --config config.yaml --set network.delayMs=5000 --print-scripts runs/slow
//   for script in runs/slow/*.sh; do "$script" > /dev/null & done
//   sleep 3
//   node examples/cluster-status.mjs runs/slow
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createDistribution } from 'murmuration';
import { parse } from 'yaml';

const [folder = 'runs/slow'] = process.argv.slice(2);
const read = (name) => readFileSync(join(folder, name), 'utf8');
const { master, security } = parse(read('config.yaml'));

const here = createDistribution({
  ip: '127.0.0.1',
  port: 0,
  secret: read('secret').trim(),
  security,
  membership: false,
});
await here.node.start();
const get = ({ ip, port }, service, key) =>
  here.local.comm.send([key], { node: { ip, port }, service, method: 'get' });

const group = await get(master, 'groups', 'nodes').catch((error) => {
  console.error(`Can't reach the master. Is the run in progress? (${error.message})`);
  process.exit(1);
});
const lines = Object.values(group).map(async (node) => {
  const name = `${node.id} at ${node.ip}:${node.port}`;
  try {
    return `${name} is in round ${String(await get(node, 'status', 'round'))}`;
  } catch (error) {
    // A node has no round until the run starts, and it can crash at any time.
    return `${name} has no round (${error.code})`;
  }
});
console.log((await Promise.all(lines)).toSorted().join('\n') || 'No nodes have joined yet.');
await here.local.status.stop();
