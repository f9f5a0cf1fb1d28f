/** Rules on the network that hold in every model. */
import { isLoopback } from '../../../core/ip.ts';
import { nodeIds } from '../nodes.ts';
import { noSuchNode } from './nodes.ts';
import { checkBounds, type ConfigRule } from './rule.ts';

export const networkRules: readonly ConfigRule[] = [
  {
    reads: ['engine', 'network.clockDrift'],
    check({ engine, network }, refuse) {
      if (engine === 'sim' || network.clockDrift === 0) return;
      refuse('network.clockDrift', 'only simulated clocks can drift; use engine: sim, or 0');
    },
  },
  {
    reads: ['network.delayMs'],
    check({ network: { delayMs } }, refuse) {
      if (typeof delayMs === 'number' || !('min' in delayMs)) return;
      checkBounds('network.delayMs', delayMs, refuse);
    },
  },
  {
    // Every region has a delay to every region, and `network.delayMs.nodes` names nodes and regions that exist.
    reads: ['network.delayMs', 'nodes'],
    check(experiment, refuse) {
      const { delayMs } = experiment.network;
      if (typeof delayMs === 'number' || !('regions' in delayMs)) return;
      const { regions, nodes = {} } = delayMs;
      const names = Object.keys(regions);
      const list = names.join(', ');
      if (names.length === 0) {
        refuse('network.delayMs.regions', 'name at least one: {eu: [1]}');
        return;
      }
      for (const [name, row] of Object.entries(regions)) {
        const path = ['network', 'delayMs', 'regions', name];
        // JavaScript sorts numeric keys, so they would lose the order of the file.
        if (/^\d+$/.test(name)) refuse(path, `a region name cannot be a number; use r${name}`);
        else if (row.length !== names.length) {
          refuse(path, `has ${row.length} of ${names.length} delays; give one to each of ${list}`);
        }
      }
      const ids = new Set<string>(nodeIds(experiment));
      for (const [id, region] of Object.entries(nodes)) {
        const path = ['network', 'delayMs', 'nodes', id];
        if (!ids.has(id)) refuse(path, noSuchNode(experiment));
        else if (!names.includes(region)) refuse(path, `there is no such region; they are ${list}`);
      }
    },
  },
  {
    reads: ['network.frameBytesMax', 'network.queueBytesMax'],
    check({ network: { frameBytesMax, queueBytesMax } }, refuse) {
      if (queueBytesMax >= frameBytesMax) return;
      refuse(
        'network.queueBytesMax',
        `must hold the largest frame: at least frameBytesMax, which is ${frameBytesMax}`,
      );
    },
  },
  {
    // `security.mode: off` is only for loopback addresses.
    reads: ['security.mode', 'master.ip', 'nodes'],
    check({ nodes, master, security }, refuse) {
      const places = 'count' in nodes ? [{ ip: nodes.ip, listen: undefined }] : nodes;
      const ips = [master, ...places].flatMap(({ ip, listen = ip }) => [ip, listen]);
      const open = ips.find((ip) => !isLoopback(ip));
      if (security.mode !== 'off' || open === undefined) return;
      refuse('security.mode', `other machines can reach ${open}; use auth or tls`);
    },
  },
];
