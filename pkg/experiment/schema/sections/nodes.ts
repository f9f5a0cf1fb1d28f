/** The section `nodes`: their names, addresses and inputs. */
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

/** Most nodes of one experiment, if each has records and links of its own. */
export const NODES_MAX = 1000;

/** Most nodes of simulated gossip, where they are only counted (`nodes.ts`, `isCrowd`). */
export const CROWD_MAX = 1_000_000;

const PORTS = /^\d{1,5}-\d{1,5}$/;

/** Parses a range such as `7100-7199`; undefined if it is invalid. */
export function portsOf(
  text: string,
): { readonly first: number; readonly last: number } | undefined {
  const [first = 0, last = 0] = text.split('-').map(Number);
  return first > 0 && first <= last && last <= 65_535 ? { first, last } : undefined;
}
const ip = hostSchema.default('127.0.0.1');

const uniform = z.strictObject({ min: z.number(), max: z.number() });

const inputs = z
  .union([
    z.array(valueSchema).min(1).max(NODES_MAX),
    z.strictObject({ uniform }),
    ...columnSchemas,
  ])
  .meta({
    title: 'a list of values, one per node, {uniform: {min, max}}, or a file such as data.csv',
    description:
      'The value that each node starts with. Of a table in which several columns have numbers: `{file: data.csv, ' +
      'column: price}`.',
  });

/** The number of nodes. @param most The limit for this kind of experiment. */
const count = (most: number) => z.int().min(1).max(most);

const COUNT =
  'Number of nodes; they are called n1, n2, ... More nodes tolerate more faults, but send n (n - 1) messages per ' +
  `round. Default: as many as a list of inputs has. More than ${NODES_MAX} are for gossip with \`engine: sim\`.`;

const counted = z.strictObject({
  count: count(NODES_MAX).meta({
    description: COUNT,
    reason:
      'each node has a link to every other one, and all that it does is recorded; only gossip with engine: sim ' +
      'takes more',
  }),
  inputs,
  ids: z.array(nodeIdSchema).min(1).max(NODES_MAX).optional().meta({
    description: 'Names of the nodes. Default: those of a graph file, else n1, n2, ...',
  }),
  ip: ip.meta({
    description:
      'Address on which every node listens. 0.0.0.0: on all; the others then use the one from which it ' +
      'reached the master.',
  }),
  hosts: z
    .array(hostNameSchema)
    .min(1)
    .max(NODES_MAX)
    .optional()
    .meta({
      description:
        'Machines on which the nodes run, in turn: with [alpha, beta], n1 and n3 run on alpha. ' +
        '`run --launch` says how to reach them; see [several machines](several-machines.md).',
    }),
  ports: z
    .string()
    .regex(PORTS)
    .refine((text) => portsOf(text) !== undefined)
    .optional()
    .meta({
      title: 'a range of ports such as 7100-7199',
      description:
        'Ports on which the nodes listen, one each, for firewalls that allow only some. Default: any free ones.',
    }),
});

const listed = z.strictObject({
  id: nodeIdSchema.optional().meta({
    description:
      'Name of the node, once per experiment and not `master`. Default: n1, n2, ... by position.',
  }),
  ip: ip.meta({
    description: 'Address on which this node listens, as `nodes.ip`.',
  }),
  listen: listenSchema.meta({
    description:
      'Address on which this node listens, if the others reach it by another one, which is `ip` then.',
  }),
  host: hostNameSchema.optional().meta({
    description:
      'Machine on which this node runs, as in `nodes.hosts`. Default: that of the master. Others reach the node at ' +
      '`ip`; if that is left out, at the address from which its machine has reached the master.',
  }),
  port: portSchema.default(0).meta({
    description:
      'Port on which this node listens. 0: any free one, which the node reports to the master.',
  }),
  input: valueSchema.meta({ description: 'The value that this node starts with.' }),
});

const about = {
  title: '{count, inputs} or a list of {id, ip, port, input}',
  description:
    'Who takes part: either `{count, inputs}`, or a list with one `{id, ip, port, input}` per node ' +
    'where their names or addresses matter. Gossip needs inputs for averaging only.',
};

export const nodesSchema = z
  .union([counted.meta({ required: ['inputs'] }), z.array(listed).min(1).max(NODES_MAX)])
  .meta(about);

const withoutInputs = counted.extend({ inputs: inputs.optional() }).meta({ required: [] });

const listedWithoutInputs = z
  .array(listed.extend({ input: listed.shape.input.optional() }))
  .min(1)
  .max(NODES_MAX);

/** Inputs may be left out. */
export const optionalInputsNodesSchema = z.union([withoutInputs, listedWithoutInputs]).meta(about);

/** For gossip: inputs are optional, and there may be a million nodes. */
export const gossipNodesSchema = z
  .union([
    withoutInputs
      .extend({ count: count(CROWD_MAX).meta({ description: COUNT }) })
      .meta({ required: [] }),
    listedWithoutInputs,
  ])
  .meta(about);

/** The names and addresses of the nodes, without inputs. */
export const noInputsNodesSchema = z
  .union([
    counted.omit({ inputs: true }).meta({ required: [] }),
    z
      .array(listed.omit({ input: true }))
      .min(1)
      .max(NODES_MAX),
  ])
  .meta(about);
