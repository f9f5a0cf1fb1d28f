/** Validation rules for node IDs, addresses, and the number of inputs. */
import { MASTER, type NodeId } from '../../../core/ids.ts';
import { isLoopback } from '../../../core/ip.ts';
import { getOrInsert } from '../../../core/maps.ts';
import type { Experiment } from '../../experiment.ts';
import { isGenerated, inputsIfAny, nodeCount, nodeIds, nodeAddresses } from '../nodes.ts';
import { portsOf } from '../sections/nodes.ts';
import { NODES_MAX } from '../../node-limits.ts';
import { checkBounds, type ConfigRule, type RuleViolation } from './rule.ts';

/** Addresses that bind to every network interface. */
const WILDCARDS: readonly string[] = ['0.0.0.0', '::'];

export const nodeRules: readonly ConfigRule[] = [
  {
    doc: `More than ${NODES_MAX} nodes require \`engine: sim\`.`,
    reads: ['engine', 'nodes'],
    check(experiment, refuse) {
      if (experiment.engine === 'sim' || nodeCount(experiment) <= NODES_MAX) return;
      refuse(
        'engine',
        `With more than ${NODES_MAX} nodes, set engine to sim. Over TCP, each node is a process that connects to every other node.`,
      );
    },
  },
  {
    // Node IDs must be unique, and `master` is reserved.
    reads: ['nodes'],
    check(experiment, refuse) {
      const { nodes } = experiment;
      if ('count' in nodes && nodes.ids === undefined) return;
      if ('count' in nodes && nodes.ids?.length !== nodes.count) {
        refuse.withoutValue(
          'nodes.ids',
          `Expected ${nodes.count} IDs, one per node, but got ${nodes.ids?.length}.`,
        );
        return;
      }
      const ids = nodeIds(experiment);
      const firsts = new Map<NodeId, number>();
      for (const [i, id] of ids.entries()) {
        const path = 'count' in nodes ? ['nodes', 'ids', i] : ['nodes', i, 'id'];
        const first = getOrInsert(firsts, id, () => i);
        if (id === MASTER) refuse(path, 'This ID is reserved for the master. Choose another one.');
        else if (first < i)
          refuse(path, `nodes[${first}] is also named ${id}. IDs must be unique.`);
      }
    },
  },
  {
    doc: 'The master and each node must have different addresses.',
    reads: ['nodes', 'master'],
    check(experiment, refuse) {
      const { nodes, master } = experiment;
      // Without `nodes.ports`, each node listens on any free port.
      if ('count' in nodes && nodes.ports === undefined) return;
      const owners = new Map<string, string>([[`${master.ip} ${master.port} `, 'the master']]);
      for (const [i, { id, ip, port, host = '' }] of nodeAddresses(experiment).entries()) {
        if (port === 0) continue;
        const address = `${ip} ${port} ${host}`;
        const owner = owners.get(address);
        if (owner === undefined) owners.set(address, id);
        else {
          refuse(
            ['nodes', i, 'port'],
            `${ip}:${port} is already used by ${owner}. Choose another port, or use 0 for any free port.`,
          );
        }
      }
    },
  },
  {
    doc: "If `nodes.hosts` lists several machines, `nodes.ip` can't be the address of a specific machine.",
    reads: ['nodes'],
    check({ nodes }, refuse) {
      const { ip = '', hosts = [] } = 'count' in nodes ? nodes : {};
      if (new Set(hosts).size < 2 || isLoopback(ip) || WILDCARDS.includes(ip)) return;
      refuse.withoutValue(
        'nodes.ip',
        'Each machine in nodes.hosts has its own address. Remove nodes.ip, or list the nodes individually with a host and ip for each.',
      );
    },
  },
  {
    // `nodes.ports` must include a port for each node.
    reads: ['nodes'],
    check({ nodes }, refuse) {
      const { ports = '', count = 0 } = 'count' in nodes ? nodes : {};
      const range = portsOf(ports);
      if (range === undefined) return;
      const size = range.last - range.first + 1;
      if (size < count)
        refuse.withoutValue(
          'nodes.ports',
          `The range needs at least ${count} ports, one per node, but has ${size}.`,
        );
    },
  },
];

/** Rules for experiment kinds whose nodes have numeric inputs. */
export const inputRules: readonly ConfigRule[] = [
  {
    // An input list must have one entry per node, and a uniform range must have `min` <= `max`.
    reads: ['nodes'],
    check(experiment, refuse) {
      const inputs = inputsIfAny(experiment);
      const n = nodeCount(experiment);
      if (inputs === undefined) return;
      if ('uniform' in inputs) checkBounds('nodes.inputs.uniform', inputs.uniform, refuse);
      else if (!isGenerated(inputs) && inputs.length !== n) {
        refuse.withoutValue(
          'nodes.inputs',
          `Expected one input per node (${n} in total), but got ${inputs.length}. Set nodes.count to ${inputs.length}, or use random inputs with --set 'nodes.inputs={uniform: {min: 0, max: 1}}'.`,
        );
      }
    },
  },
];

/** Builds the error for a setting that refers to an unknown node. */
export function noSuchNode(experiment: Pick<Experiment, 'nodes'>): RuleViolation {
  const fix = `The nodes are ${abbreviateIds(nodeIds(experiment))}`;
  return { text: 'Unknown node', fix, code: 'unknown-node' };
}

/** Abbreviates a long list of IDs as `n1, n2, n3 ... n20`. A short list is shown in full. */
export function abbreviateIds(ids: readonly NodeId[]): string {
  return ids.length <= 8 ? ids.join(', ') : `${ids.slice(0, 3).join(', ')} ... ${ids.at(-1)}`;
}
