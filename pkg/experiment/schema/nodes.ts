/** The nodes of an experiment, for both forms of the `nodes` section. */
import type { ValueJson } from '../../algorithms/agreement/arithmetic.ts';
import { type NodeId, nodeId } from '../../core/ids.ts';
import { valueAt } from './problem.ts';
import { NODES_MAX, portsOf } from './sections/nodes.ts';
import type { Experiment, CommonFaults } from '../experiment.ts';

/** One node and where it listens. */
export interface NodePlace {
  readonly id: NodeId;
  readonly ip: string;
  /** 0: any free port. */
  readonly port: number;
  /** The address on which the node listens, if that differs from `ip`. */
  readonly listen?: string;
  /** The machine on which it runs, if that is given. */
  readonly host?: string;
}

/** How the inputs are given: one value per node in the order of `nodePlaces`, or to be drawn. */
export type Inputs =
  readonly ValueJson[] | { readonly uniform: { readonly min: number; readonly max: number } };

/** Section and field of the lists with one entry per node. */
export const PER_NODE_LISTS: readonly (readonly [section: string, field: string])[] = [
  ['nodes', 'inputs'],
  ['vectors', 'inputs'],
  ['clocks', 'offsetsMs'],
];

type WithNodes = Pick<Experiment, 'nodes'>;

/** The nodes in the order of the file. */
export function nodePlaces({ nodes }: WithNodes): readonly NodePlace[] {
  if (!('count' in nodes)) {
    return nodes.map(({ id, ip, port, listen, host }, i) => ({
      id: id ?? nthId(i),
      ip,
      port,
      ...(listen === undefined ? {} : { listen }),
      ...(host === undefined ? {} : { host }),
    }));
  }
  const { count, ids, ip, hosts = [], ports } = nodes;
  const first = ports === undefined ? undefined : portsOf(ports)?.first;
  return Array.from({ length: count }, (_, i) => {
    const host = hosts[i % hosts.length];
    const place = { id: ids?.[i] ?? nthId(i), ip, port: first === undefined ? 0 : first + i };
    return host === undefined ? place : { ...place, host };
  });
}

/** The ids in the order of the file. */
export function nodeIds(experiment: WithNodes): readonly NodeId[] {
  return nodePlaces(experiment).map(({ id }) => id);
}

export function nodeCount({ nodes }: WithNodes): number {
  return 'count' in nodes ? nodes.count : nodes.length;
}

/** Whether a node of this name takes part. O(1) where nodes are only counted: there may be a million. */
export function hasNode({ nodes }: WithNodes, id: NodeId): boolean {
  if (!('count' in nodes)) return nodes.some((node, i) => (node.id ?? nthId(i)) === id);
  if (nodes.ids !== undefined) return nodes.ids.includes(id);
  const number = Number(id.slice(1));
  return number >= 1 && number <= nodes.count && id === `n${number}`;
}

/**
 * Whether a run only counts its nodes instead of recording what each did: there are too many, or the file asks for
 * `trace.level: sums`. This is the only place that decides it.
 */
export function isCrowd(experiment: Pick<Experiment, 'nodes' | 'trace'>): boolean {
  return nodeCount(experiment) > NODES_MAX || experiment.trace.level === 'sums';
}

/** Changes the trace level, except `sums`: that is a different simulation, in which the seed gives another run. */
export function withTrace<E extends Pick<Experiment, 'trace'>>(
  experiment: E,
  level: 'facts' | 'full',
): E {
  return experiment.trace.level === 'sums' ? experiment : { ...experiment, trace: { level } };
}

/** The inputs, for kinds in which they are optional; undefined unless every node has one. */
export function inputsIfAny({ nodes }: WithNodes): Inputs | undefined {
  if ('count' in nodes) return 'inputs' in nodes ? nodes.inputs : undefined;
  const inputs = nodes.flatMap((node) =>
    'input' in node && node.input !== undefined ? [node.input] : [],
  );
  return inputs.length === nodes.length ? inputs : undefined;
}

/** A number from the section that is named like the kind, such as `agreement.f`; undefined if the kind has none. */
export function kindSetting(
  experiment: Pick<Experiment, 'experiment'>,
  field: 'f' | 'maxRounds',
): number | undefined {
  const value = valueAt(experiment, [experiment.experiment, field]);
  return typeof value === 'number' ? value : undefined;
}

/** The Byzantine nodes: those named, or the last ones when only their number is given. */
export function liarIds(config: Pick<Experiment, 'nodes' | 'faults'>): readonly NodeId[] {
  const liars = faultsOf(config).liars?.nodes ?? [];
  if (typeof liars !== 'number') return liars;
  return nodeIds(config).slice(-liars);
}

export function honestCount(config: Pick<Experiment, 'nodes' | 'faults'>): number {
  return nodeCount(config) - new Set(liarIds(config)).size;
}

/** The nodes that do not lie, in the order of the file. */
export function honestIds(config: Pick<Experiment, 'nodes' | 'faults'>): readonly NodeId[] {
  const liars = new Set(liarIds(config));
  return nodeIds(config).filter((id) => !liars.has(id));
}

function nthId(index: number): NodeId {
  return nodeId(`n${index + 1}`);
}

/** The section `faults`, with the fields of all kinds. */
export function faultsOf({ faults }: { readonly faults: CommonFaults }): CommonFaults {
  return faults;
}
