// Asks a running cluster for its members and their progress, through the services that the master and the nodes share.
// Start a slow run from its launch scripts, and give this program their folder:
//
//   node cmd/run.js --config config.yaml --set network.delayMs=5000 --print-scripts runs/slow
//   for script in runs/slow/*.sh; do "$script" > /dev/null & done
//   sleep 3
//   node examples/cluster-status.mjs runs/slow
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createDistribution } from 'murmuration';
import { parse } from 'yaml';

const [folder = 'runs/slow'] = process.argv.slice(2);
if (!existsSync(join(folder, 'secret'))) {
  console.error(
    `${folder} has no secret, which you need to call a run's services. Only launch scripts save one, so start the run from them:
  node cmd/run.js --config config.yaml --set network.delayMs=5000 --print-scripts runs/slow`,
  );
  process.exit(1);
}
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
const node = { ip: master.ip, port: master.port };
const get = (gid, service, key) =>
  here.local.comm.send([key], { node, gid, service, method: 'get' });

try {
  const members = Object.values(await get('local', 'groups', 'nodes'));
  // The master passes each of these calls on to every member of its `nodes` group, and collects the responses.
  const [round, buffered] = await Promise.all(
    ['round', 'buffered'].map((key) => get('nodes', 'status', key)),
  );
  const lines = members.map(({ id, ip, port }) => {
    // A node has no round until the run starts, and it can crash at any time.
    const progress = Number.isInteger(round.values[id])
      ? `is in round ${round.values[id]} (messages buffered for later rounds: ${buffered.values[id] ?? 'unknown'})`
      : 'has no round';
    return `${id} at ${ip}:${port} ${progress}`;
  });
  console.log(lines.toSorted().join('\n'));
} catch (error) {
  if (error.code === 'ERR_EMPTY_GROUP') console.log('No nodes have joined yet.');
  else {
    console.error(
      `Can't get the status. Is the run in progress, with no node paused? (${error.message})`,
    );
    process.exitCode = 1;
  }
}
await here.local.status.stop();
