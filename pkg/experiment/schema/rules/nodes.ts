/** Rules on the nodes: their names, their addresses and the number of inputs. */
import { MASTER, type NodeId } from '../../../core/ids.ts';
import { isLoopback } from '../../../core/ip.ts';
import type { Experiment } from '../../experiment.ts';
import { inputsIfAny, nodeCount, nodeIds, nodePlaces } from '../nodes.ts';
import { portsOf } from '../sections/nodes.ts';
import { checkBounds, type ConfigRule, type Complaint } from './rule.ts';

/** Addresses that mean all interfaces of a machine. */
const WILDCARDS: readonly string[] = ['0.0.0.0', '::'];

export const nodeRules: readonly ConfigRule[] = [
  {
    // Names of nodes differ, and none is `master`.
    reads: ['nodes'],
    check(experiment, refuse) {
      const { nodes } = experiment;
      if ('count' in nodes && nodes.ids === undefined) return;
      if ('count' in nodes && nodes.ids?.length !== nodes.count) {
        refuse.withoutValue('nodes.ids', `has ${nodes.ids?.length} names for ${nodes.count} nodes`);
        return;
      }
      const ids = nodeIds(experiment);
      for (const [i, id] of ids.entries()) {
        const path = 'count' in nodes ? ['nodes', 'ids', i] : ['nodes', i, 'id'];
        const first = ids.indexOf(id);
        if (id === MASTER) refuse(path, 'is the name of the coordinator; use another');
        else if (first < i) {
          refuse(path, `nodes[${first}] is called ${id} too; every node needs its own name`);
        }
      }
    },
  },
  {
    doc: 'Nodes and master have different addresses.',
    reads: ['nodes', 'master'],
    check(experiment, refuse) {
      const { nodes, master } = experiment;
      // Such nodes listen on any free port.
      if ('count' in nodes && nodes.ports === undefined) return;
      const owners = new Map<string, string>([[`${master.ip} ${master.port} `, 'the master']]);
      for (const [i, { id, ip, port, host = '' }] of nodePlaces(experiment).entries()) {
        if (port === 0) continue;
        const address = `${ip} ${port} ${host}`;
        const owner = owners.get(address);
        if (owner === undefined) owners.set(address, id);
        else {
          refuse(
            ['nodes', i, 'port'],
            `${owner} listens on ${ip}:${port} already; use another port, or 0 for any`,
          );
        }
      }
    },
  },
  {
    doc: 'Where `nodes.hosts` names several machines, `nodes.ip` is not the address of one.',
    reads: ['nodes'],
    check({ nodes }, refuse) {
      const { ip = '', hosts = [] } = 'count' in nodes ? nodes : {};
      if (new Set(hosts).size < 2 || isLoopback(ip) || WILDCARDS.includes(ip)) return;
      refuse.withoutValue(
        'nodes.ip',
        'each machine of nodes.hosts has its own address: leave ip out, or list the nodes, each with host and ip',
      );
    },
  },
  {
    // `nodes.ports` has a port for each node.
    reads: ['nodes'],
    check({ nodes }, refuse) {
      const { ports = '', count = 0 } = 'count' in nodes ? nodes : {};
      const range = portsOf(ports);
      if (range === undefined) return;
      const size = range.last - range.first + 1;
      if (size < count) refuse.withoutValue('nodes.ports', `has ${size} ports for ${count} nodes`);
    },
  },
];

/** Rules for kinds whose nodes start with numbers. */
export const inputRules: readonly ConfigRule[] = [
  {
    // A list of inputs has one entry per node; the bounds of uniform inputs are in order.
    reads: ['nodes'],
    check(experiment, refuse) {
      const inputs = inputsIfAny(experiment);
      const n = nodeCount(experiment);
      if (inputs === undefined) return;
      if ('uniform' in inputs) checkBounds('nodes.inputs.uniform', inputs.uniform, refuse);
      else if (inputs.length !== n) {
        refuse.withoutValue(
          'nodes.inputs',
          `there are ${inputs.length} inputs for ${n} nodes; set nodes.count: ${inputs.length}, or draw them: {uniform: {min: 0, max: 1}}`,
        );
      }
    },
  },
];

/** The message for a field that names an unknown node. */
export function noSuchNode(experiment: Pick<Experiment, 'nodes'>): Complaint {
  const fix = `the nodes are ${abbreviateIds(nodeIds(experiment))}`;
  return { text: 'there is no such node', fix, code: 'unknown-node' };
}

/** `n1, n2, n3 ... n20`; a short list is shown in full. */
export function abbreviateIds(ids: readonly NodeId[]): string {
  return ids.length <= 8 ? ids.join(', ') : `${ids.slice(0, 3).join(', ')} ... ${ids.at(-1)}`;
}
