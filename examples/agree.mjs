// Seven thermostats agree on the temperature, even though one sensor is broken and one process is killed.
import { createDistribution } from 'murmuration';

const here = createDistribution({ ip: '127.0.0.1', port: 0 });
await here.node.start();
await here.local.groups.put('room', {});
for (const reading of [21.3, 21.9, 20.8, 21.1, 850, 21.6, 22.2]) {
  const node = await here.room.status.spawn({ ip: '127.0.0.1', port: 0 });
  const thermostat = {
    reading,
    agree(name) {
      return distribution.room.agreement.agree(name, this.reading, { f: 2, epsilon: 0.01 });
    },
  };
  await here.local.comm.send([thermostat, 'heat'], { node, service: 'routes', method: 'put' });
}
const agree = { service: 'heat', method: 'agree' };
console.log(Object.values((await here.room.comm.send(['temperature/1'], agree)).values));

const [pid] = Object.values((await here.room.status.get('pid')).values);
process.kill(pid, 'SIGKILL');
console.log(Object.values((await here.room.comm.send(['temperature/2'], agree)).values));
await here.room.status.stop();
