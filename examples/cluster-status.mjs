// Asks a running cluster for its members and their progress, through the services that the master and the nodes share.
// Repeat the second command to watch n2 leave and come back. For launch scripts, pass only their folder.
//
//   node cmd/run.js examples/slow-restart.yaml --quiet --secret-file runs/secret &
//   node examples/cluster-status.mjs runs/latest runs/secret
//
// A program needs the master's port and the run's secret. For your own experiment, use launch scripts, or set
// `master.port` and add `--secret-file`.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createDistribution } from 'murmuration';
import { parse } from 'yaml';

const [folder = 'runs/slow', secretFile = join(folder, 'secret')] = process.argv.slice(2);
const read = (file) => (existsSync(file) ? readFileSync(file, 'utf8') : '');
const secret = read(secretFile).trim();
const { master, security } = parse(read(join(folder, 'config.yaml'))) ?? {};
if (!secret || !master?.port) {
  console.error(
    `Can't find ${secret ? `a fixed master.port in ${folder}` : `a secret in ${secretFile}`}. Pass a folder from --print-scripts, or start the run like this:
  node cmd/run.js config.yaml --set master.port=7200 --secret-file runs/secret &
  node examples/cluster-status.mjs runs/latest runs/secret`,
  );
  process.exit(1);
}

const here = createDistribution({
  ip: '127.0.0.1',
  port: 0,
  secret,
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
      : round.errors[id]?.code === 'ERR_PAUSED'
        ? 'is paused'
        : 'has no round';
    return `${id} at ${ip}:${port} ${progress}`;
  });
  console.log(lines.toSorted().join('\n'));
} catch (error) {
  if (error.code === 'ERR_EMPTY_GROUP') console.log('No nodes have joined yet.');
  else {
    console.error(`Can't get the status. Is the run in progress? (${error.message})`);
    process.exitCode = 1;
  }
}
await here.local.status.stop();
