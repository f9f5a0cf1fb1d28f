/** The `nodes` section, which configures node IDs, addresses, and inputs. */
import { NODES_MAX, SPARSE_NODES_MAX } from '../../node-limits.ts';
import * as z from 'zod';
import { columnSchemas } from './table-reference.ts';
import {
  hostNameSchema,
  hostSchema,
  listenSchema,
  nodeIdSchema,
  portSchema,
  valueSchema,
} from './values.ts';
import { setDefault, valueAt } from '../problem.ts';

/** The maximum number of nodes in a large-scale gossip simulation (see `isLargeScale`). */
export const LARGE_SCALE_MAX = 1_000_000;

const PORTS = /^\d{1,5}-\d{1,5}$/;

/** Parses a port range such as `7100-7199`. Returns undefined if it's invalid. */
export function portsOf(
  text: string,
): { readonly first: number; readonly last: number } | undefined {
  const [first = 0, last = 0] = text.split('-').map(Number);
  return first > 0 && first <= last && last <= 65_535 ? { first, last } : undefined;
}
const ip = hostSchema.default('127.0.0.1');

const uniform = z.strictObject({ min: z.number(), max: z.number() });

const normal = z.strictObject({
  mean: z.number().default(0).meta({ description: 'The mean.' }),
  deviation: z.number().min(0).default(1).meta({
    description: 'The standard deviation. Inputs are cut off at six times this from the mean.',
  }),
});

const peak = z.strictObject({
  value: z.number().default(1).meta({ description: "The first node's input." }),
  others: z.number().default(0).meta({ description: "Every other node's input." }),
});

const inputsOf = <Value extends z.ZodType>(value: Value, most: number) =>
  z
    .union([
      z.array(value).min(1).max(most),
      z.strictObject({ uniform }),
      z.strictObject({ normal }),
      z.strictObject({ peak }),
      ...columnSchemas,
    ])
    .meta({
      title:
        'a list with one value per node, {uniform: {min, max}}, {normal: {mean, deviation}}, {peak: {value, others}}, or a file such as data.csv',
      summary:
        "Each node's starting value, as a list, `{uniform: {min, max}}`, `{normal: {mean, deviation}}`, `{peak: {value, others}}` (the first node differs), or a " +
        '[file](reference/experiment-file.md#inputs). Agreement and averaging default to uniform values from 0 to 1. ' +
        'Custom protocols accept any values, not only numbers.',
      description:
        'The value that each node starts with. A custom protocol can list any values, not just numbers. If a file has several numeric columns, choose one with ' +
        '`{file: data.csv, column: price}`. For agreement and averaging, the default is `{uniform: {min: 0, max: 1}}`.',
    });

const inputs = inputsOf(valueSchema, NODES_MAX);

/** Gives random inputs to nodes that have only a count. This runs on the file's data, before validation. */
export function addDefaultInputs(data: unknown): void {
  if (valueAt(data, ['nodes']) !== undefined)
    setDefault(data, 'nodes', 'inputs', { uniform: { min: 0, max: 1 } });
}

export const DEFAULT_INPUTS_NOTE = 'nodes.inputs defaults to uniformly random values from 0 to 1.';

const LIMITS =
  'The limit is 1,000, but the simulator can run 10,000 in gossip or a custom protocol, and ' +
  '[a million](guides/gossip.md#simulate-a-million-nodes) in some gossip experiments.';

/** The schema for `nodes.count`, where `most` is the limit for this experiment kind. */
const count = (most: number) =>
  z
    .int()
    .min(1)
    .max(most)
    .meta({
      keywords: 'n nodes size numNodes nodeCount',
      summary: `The number of nodes, named n1, n2, and so on. It defaults to the number of inputs. ${LIMITS}`,
      description:
        'The number of nodes, which are named n1, n2, and so on. More nodes can tolerate more faults, but n nodes send n(n - 1) messages per ' +
        `round. Default: the length of the input list. ${LIMITS}`,
      reason: `With engine: sim, a custom protocol can have ${SPARSE_NODES_MAX} nodes, and gossip can have ${LARGE_SCALE_MAX}.`,
    });

const idsOf = (most: number) =>
  z.array(nodeIdSchema).min(1).max(most).optional().meta({
    summary: 'The node IDs, if you want your own.',
    description:
      'The node IDs. Default: the names in the graph file if there is one, or else n1, n2, and so on.',
  });

const counted = z.strictObject({
  count: count(NODES_MAX),
  inputs,
  ids: idsOf(NODES_MAX),
  ip: ip.meta({
    description:
      'The address that every node listens on. With `::` (or `0.0.0.0` for IPv4 only), each node listens on all interfaces, and its peers ' +
      'reach it on the interface that leads to the master.',
  }),
  hosts: z
    .array(hostNameSchema)
    .min(1)
    .max(NODES_MAX)
    .optional()
    .meta({
      summary: 'The [machines](guides/machines.md) to run nodes on, assigned round-robin.',
      description:
        'The machines to run nodes on, assigned round-robin. With [alpha, beta], n1 and n3 run on alpha. Use ' +
        '`run --launch` to say how to reach the machines. See [running on multiple machines](guides/machines.md).',
    }),
  ports: z
    .string()
    .regex(PORTS)
    .refine((text) => portsOf(text) !== undefined)
    .optional()
    .meta({
      title: 'a port range such as 7100-7199',
      summary: 'A port range, such as `7100-7199`.',
      description:
        'The ports that the nodes listen on, one per node. Use this if a firewall allows only certain ports. Default: any free ports.',
    }),
});

const listed = z.strictObject({
  id: nodeIdSchema.optional().meta({
    description:
      "The node's ID, which must be unique and can't be `master`. Default: n1, n2, and so on, by position.",
  }),
  ip: ip.meta({
    description: 'The address that this node listens on. See `nodes.ip`.',
  }),
  listen: listenSchema.meta({
    description:
      'The address that this node listens on, if it differs from the address that other nodes connect to (`ip`).',
  }),
  host: hostNameSchema.optional().meta({
    description:
      "The machine that this node runs on, as in `nodes.hosts`. Default: the master's machine. Other nodes reach this node at " +
      "`ip`. If `ip` is omitted, they use the source address of that machine's connection to the master.",
  }),
  port: portSchema.default(0).meta({
    description:
      'The port that this node listens on. With 0, the node picks a free port and reports it to the master.',
  }),
  input: valueSchema.meta({ description: 'The value that this node starts with.' }),
});

const about = {
  title: '{count}, {inputs}, or a list of {id, ip, port, input}',
  summary:
    'Use these settings, or list the nodes one by one, as in `[{id: a, input: 0, ip: 10.0.0.1, port: ' +
    '7001}]`. An entry can also have a `host` to run on, and a `listen` address that differs from its ' +
    '`ip`.',
  description:
    'The nodes in the experiment. Use `{count, inputs}`, or list each node as `{id, ip, port, input}` if you need ' +
    'specific IDs or addresses. Gossip experiments need inputs only for averaging.',
};

export const nodesSchema = z
  .union([counted.meta({ required: [] }), z.array(listed).min(1).max(NODES_MAX)])
  .meta(about);

const withoutInputs = counted.extend({ inputs: inputs.optional() }).meta({ required: [] });

const listedWithoutInputs = z.array(listed.extend({ input: listed.shape.input.optional() })).min(1);

export const optionalInputsNodesSchema = z
  .union([withoutInputs, listedWithoutInputs.max(NODES_MAX)])
  .meta(about);

/** Strings come first, so that one such as "+15551234567" isn't normalized as a number. */
const anyInput = z.union([z.string(), valueSchema, z.json()]).meta({ title: 'any value' });

/** The `nodes` section for custom protocols, whose inputs are optional and can be any plain data. */
export const protocolNodesSchema = z
  .union([
    counted
      .extend({
        count: count(SPARSE_NODES_MAX),
        inputs: inputsOf(anyInput, SPARSE_NODES_MAX).optional(),
        ids: idsOf(SPARSE_NODES_MAX),
      })
      .meta({ required: [] }),
    z
      .array(
        listed.extend({
          input: anyInput.optional().meta({ description: 'The value that this node starts with.' }),
        }),
      )
      .min(1)
      .max(SPARSE_NODES_MAX),
  ])
  .meta(about);

/** The `nodes` section for gossip, where inputs are optional and there can be up to a million nodes. */
export const gossipNodesSchema = z
  .union([
    withoutInputs
      .extend({
        count: count(LARGE_SCALE_MAX),
        inputs: inputsOf(valueSchema, SPARSE_NODES_MAX).optional(),
        ids: idsOf(SPARSE_NODES_MAX),
      })
      .meta({ required: [] }),
    listedWithoutInputs.max(SPARSE_NODES_MAX),
  ])
  .meta(about);

/** The `nodes` section for experiment kinds that have only node IDs and addresses, without inputs. */
export const noInputsNodesSchema = z
  .union([
    counted.omit({ inputs: true }).meta({ required: [] }),
    z
      .array(listed.omit({ input: true }))
      .min(1)
      .max(NODES_MAX),
  ])
  .meta(about);
