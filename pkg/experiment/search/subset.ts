/** Removes and renames an experiment's nodes. This is the core of shrinking. */
import { itemAt } from '../../core/item-at.ts';
import { nodeId, type NodeId } from '../../core/ids.ts';
import { asRecord, asNodeId } from '../../wire/schema.ts';
import { valueAt } from '../schema/problem.ts';
import {
  isGenerated,
  nodeIds,
  inputsIfAny,
  byzantineIds,
  nodeAddresses,
  kindSetting,
  PER_NODE_LISTS,
} from '../schema/nodes.ts';
import type { ScheduleEntry } from '../schema/schedule-entry.ts';
import { regionsOf } from '../delays.ts';
import type { CommonExperiment } from '../experiment.ts';
import { isArray, propertiesOf } from '../../core/json.ts';

/**
 * Rewrites an experiment to list its nodes, their regions, and its Byzantine nodes by ID. Random streams are named
 * after IDs, so removing a node afterward doesn't change the random choices of the remaining nodes.
 * @param config An experiment whose inputs have already been generated.
 */
export function withExplicitNodes<C extends CommonExperiment>(config: C): C;
export function withExplicitNodes(config: CommonExperiment): object {
  const inputs = inputsIfAny(config);
  const { liars } = config.faults;
  return {
    ...config,
    nodes: nodeAddresses(config).map(({ id, ip, port }, index) => ({
      id,
      ip,
      port,
      ...(inputs !== undefined && { input: isGenerated(inputs) ? 0 : itemAt(inputs, index) }),
    })),
    network: networkOf(config, (id) => id),
    faults: {
      ...config.faults,
      ...(liars === undefined ? {} : { liars: { ...liars, nodes: byzantineIds(config) } }),
    },
  };
}

/** Renames the nodes to n1, n2, ... by position. This changes their random streams. */
export function renumberNodes<C extends CommonExperiment>(config: C): C;
export function renumberNodes(config: CommonExperiment): object {
  const { nodes } = config;
  if ('count' in nodes) return config;
  const names = new Map(nodeIds(config).map((id, index) => [id, nodeId(`n${index + 1}`)] as const));
  const rename = (id: NodeId): NodeId => names.get(id) ?? id;
  const { liars, plan, schedule } = config.faults;
  const { node: slow, ...scheduler } = propertiesOf(valueAt(config, ['faults', 'scheduler']));
  return {
    ...config,
    nodes: nodes.map((node, index) => ({ ...node, id: nodeId(`n${index + 1}`) })),
    network: networkOf(config, rename),
    ...('protocol' in config && {
      protocol: { ...asRecord(config.protocol, 'protocol'), ...requestsOf(config, rename) },
    }),
    faults: {
      ...config.faults,
      schedule: schedule.map((entry) => ({ ...entry, nodes: nodesOfEntry(entry).map(rename) })),
      ...(plan === undefined
        ? {}
        : { plan: plan.map((point) => ({ ...point, node: rename(point.node) })) }),
      ...(liars === undefined
        ? {}
        : {
            liars: {
              ...liars,
              nodes: byzantineIds(config).map(rename),
              ...sendsOf(config, rename),
            },
          }),
      ...(slow !== undefined && {
        scheduler: { ...scheduler, node: rename(asNodeId(slow, 'node')) },
      }),
    },
  };
}

/** Undoes `withExplicitNodes` if the IDs are n1, n2, and so on, because a count is easier to read than a list. */
export function withNodeCount<C extends CommonExperiment>(config: C): C;
export function withNodeCount(config: CommonExperiment): object {
  const places = nodeAddresses(config);
  const inputs = inputsIfAny(config);
  if (places.some(({ id, port }, index) => id !== `n${index + 1}` || port !== 0)) return config;
  const [first] = places;
  if (first === undefined || (inputs !== undefined && isGenerated(inputs))) return config;
  const { length: count } = places;
  return {
    ...config,
    nodes: { count, ...(inputs !== undefined && { inputs }), ip: first.ip },
  };
}

/**
 * Removes all nodes except `keep`, together with their inputs and faults.
 * @param config An experiment returned by `withExplicitNodes`.
 * @param f The new number of tolerated faults, for kinds that have one.
 */
export function restrictToNodes<C extends CommonExperiment>(
  config: C,
  keep: ReadonlySet<NodeId>,
  f?: number,
): C;
export function restrictToNodes(
  config: CommonExperiment,
  keep: ReadonlySet<NodeId>,
  f?: number,
): object {
  const { nodes } = config;
  if ('count' in nodes) return config;
  const { liars, plan = [], schedule, ...others } = config.faults;
  const left = byzantineIds(config).filter((id) => keep.has(id));
  return {
    ...config,
    nodes: nodes.filter(({ id }) => id !== undefined && keep.has(id)),
    network: networkOf(config, (id) => (keep.has(id) ? id : undefined)),
    ...ownSection(config, keep, f),
    faults: {
      ...others,
      plan: plan.filter(({ node }) => keep.has(node)),
      schedule: schedule.flatMap((entry) => {
        const concerned = nodesOfEntry(entry).filter((id) => keep.has(id));
        return concerned.length === 0 ? [] : [{ ...entry, nodes: concerned }];
      }),
      ...(liars === undefined || left.length === 0
        ? {}
        : {
            liars: {
              ...liars,
              nodes: left,
              ...sendsOf(config, (id) => (keep.has(id) ? id : undefined)),
            },
          }),
    },
  };
}

/** Returns the `network` section with regions keyed by the new node IDs. Nodes without a new ID are dropped. */
function networkOf(config: CommonExperiment, rename: (id: NodeId) => NodeId | undefined): object {
  const { network } = config;
  const { delayMs } = network;
  if (typeof delayMs === 'number' || !('regions' in delayMs)) return network;
  const nodes = [...regionsOf(delayMs, nodeIds(config))].flatMap(([id, region]) => {
    const name = rename(id);
    // A node is in the region with its name by default.
    return name === undefined || name === region ? [] : [[name, region] as const];
  });
  const { nodes: _, ...table } = delayMs;
  return {
    ...network,
    delayMs: { ...table, ...(nodes.length > 0 && { nodes: Object.fromEntries(nodes) }) },
  };
}

/** Returns the `requests` setting, if any, with the new node IDs. Requests to removed nodes are dropped. */
function requestsOf(config: CommonExperiment, rename: (id: NodeId) => NodeId | undefined): object {
  const requests = valueAt(config, [config.experiment, 'requests']);
  if (!isArray(requests)) return {};
  const renamed = requests
    .map((given) => asRecord(given, 'request'))
    .map((request) => ({ ...request, node: rename(asNodeId(request['node'], 'node')) }));
  return { requests: renamed.filter(({ node }) => node !== undefined) };
}

/** Returns the `faults.liars.sends` setting, if any, with the new node IDs. Lies from or to removed nodes are dropped. */
function sendsOf(config: CommonExperiment, rename: (id: NodeId) => NodeId | undefined): object {
  const sends = valueAt(config, ['faults', 'liars', 'sends']);
  if (!isArray(sends)) return {};
  return {
    sends: sends.flatMap((lie) => {
      const [from, to] = ['from', 'to'].map((end) => rename(asNodeId(valueAt(lie, [end]), end)));
      return from === undefined || to === undefined ? [] : { ...propertiesOf(lie), from, to };
    }),
  };
}

/** Returns the kind's own section with the new f, and with inputs for the remaining nodes only. */
function ownSection(
  config: CommonExperiment,
  keep: ReadonlySet<NodeId>,
  f: number | undefined,
): object {
  const { experiment: name } = config;
  const ids = nodeIds(config);
  const lists = PER_NODE_LISTS.flatMap(([section, field]) => {
    const list = section === name ? valueAt(config, [section, field]) : undefined;
    if (!Array.isArray(list)) return [];
    return [[field, list.filter((_, index) => keep.has(ids[index] ?? nodeId('none')))] as const];
  });
  const budget = f === undefined || kindSetting(config, 'f') === undefined ? {} : { f };
  const asked = requestsOf(config, (id) => (keep.has(id) ? id : undefined));
  const changes = { ...budget, ...Object.fromEntries(lists), ...asked };
  if (Object.keys(changes).length === 0) return {};
  return { [name]: { ...asRecord(valueAt(config, [name]), name), ...changes } };
}

/** Returns an entry's nodes. The schedule must be resolved, so that each entry lists its nodes by ID. */
export function nodesOfEntry({ nodes }: ScheduleEntry): readonly NodeId[] {
  return typeof nodes === 'object' ? nodes : [];
}
