// A tour of the services library: gossip, RPC stubs, agreement, templates, and crash detection.
// See docs/reference/services.md.
import { setTimeout as sleep } from 'node:timers/promises';
import { createDistribution } from 'murmuration';

const address = { ip: '127.0.0.1', port: 0 };
const distribution = createDistribution(address);
await distribution.node.start();

// A template gives a service to every group that you create afterward.
distribution.templates.census = ({ gid }) => ({
  count: async () => Object.keys(await distribution.local.groups.get(gid)).length,
});
await distribution.local.groups.put('workers', {});
const { local, workers, util } = distribution;

const nodes = [];
for (let i = 0; i < 4; i++) nodes.push(await workers.status.spawn(address));
console.log(`${await workers.census.count()} workers are running`);

// Gossip changes a setting everywhere. The workers pass the message on, and recover it if it gets lost.
// To repair losses, a node keeps up to 4,096 messages or 64 MiB per group for 60 seconds. If it uses more than 256
// combinations of group and mode, it can deliver a message twice.
const settings = {
  unit: 'fahrenheit',
  get() {
    return this.unit;
  },
  set(unit) {
    this.unit = unit;
    return true;
  },
};
await workers.routes.put(settings, 'settings');
await workers.gossip.send(['celsius'], { service: 'settings', method: 'set' }).delivered;
const units = await workers.comm.send([], { service: 'settings', method: 'get' });
console.log(`Units: ${Object.values(units.values).join(', ')}`);

// An RPC stub runs on the node that created it, so it can use this program's variables.
let calls = 0;
const increment = util.wire.createRPC((callback) => callback(null, ++calls));
await workers.routes.put({ run: (stub, callback) => stub(callback) }, 'runner');
await workers.comm.send([increment], { service: 'runner', method: 'run' });
console.log(`The stub was called ${calls} times`);

// `routes` is itself a service, so we can give each worker its own sensor. The last sensor is broken.
for (const [i, reading] of [21.0, 21.2, 21.4, 850].entries()) {
  const sensor = {
    reading,
    read() {
      return this.reading;
    },
  };
  await local.comm.send([sensor, 'sensor'], { node: nodes[i], service: 'routes', method: 'put' });
}

// `ask` has each worker read its sensor and agree with the others.
const read = { service: 'sensor', method: 'read' };
const options = { f: 1, epsilon: 0.01 };
console.log(`It's about ${Math.round(await workers.agreement.ask([], read, options))} degrees`);

// A crashed worker leaves the group after about a second. The others can still agree, because f is 1.
const pid = await local.comm.send(['pid'], { node: nodes[3], service: 'status', method: 'get' });
process.kill(pid, 'SIGKILL');
while ((await workers.census.count()) === 4) await sleep(50);
console.log(`${await workers.census.count()} workers are running`);
console.log(`It's about ${Math.round(await workers.agreement.ask([], read, options))} degrees`);

// If the worker came back, it would rejoin its groups and catch up on their changes, with three exceptions:
// - The node only learns about the last 4,096 removals of services and members.
// - If all of a group's nodes crash at once, their replacements get only the changes made by the program that spawns
//   them.
// - A replacement that you start manually responds with `ERR_NO_SERVICE` until the other nodes discover it.

await workers.status.stop();
