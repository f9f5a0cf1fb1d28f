/** The workloads that don't use keys: echo, unique IDs, broadcast, sets, and counters. */
import { jsonText, parseWithDoubles } from '../../json.ts';
import { checkEcho } from '../checkers/echo.ts';
import { anyField, listField, mapField, textField, integerField } from '../clients/fields.ts';
import { repeat, eachThread, mix, type Invocation } from '../generators/generator.ts';
import { singleRequest, statelessClient, replyField } from './operations.ts';
import type { Workload, WorkloadPlan } from './workload.ts';
import { checkUniqueIds } from '../checkers/unique-ids.ts';
import { checkSetFull } from '../checkers/set-full.ts';
import { namedTopology } from './topology.ts';
import { checkCounter } from '../checkers/counter.ts';
import type { Random } from '../../../core/random.ts';

/** The number of distinct strings that `echo` sends. */
const TEXTS = 128;

export const echoWorkload: Workload = {
  name: 'echo',
  doc: 'Respond to each request with the text it contains. This is the simplest workload.',
  rpcs: [
    {
      type: 'echo',
      doc: 'Returns the `echo` field unchanged.',
      request: { echo: anyField },
      reply: { echo: anyField },
    },
  ],
  idempotent: [],
  reusable: false,
  client: statelessClient({
    echo: (value) =>
      singleRequest({ type: 'echo', echo: value }, (reply) => parseWithDoubles(jsonText(reply))),
  }),
  plan: (_settings, random) => ({
    main: repeat(() => ({ f: 'echo', value: `Please echo ${random.integer(TEXTS)}` })),
  }),
  check: checkEcho,
};

export const uniqueIdsWorkload: Workload = {
  name: 'unique-ids',
  doc: 'Respond to each request with an ID that no node has returned before. IDs can have any type.',
  rpcs: [{ type: 'generate', doc: 'Returns a new ID.', request: {}, reply: { id: anyField } }],
  idempotent: [],
  reusable: true,
  client: statelessClient({
    generate: () => singleRequest({ type: 'generate' }, (reply) => replyField(reply, 'id')),
  }),
  plan: () => ({ main: repeat(() => ({ f: 'generate', value: null })) }),
  check: checkUniqueIds,
};

export const broadcastWorkload: Workload = {
  name: 'broadcast',
  doc:
    'Deliver every value to all nodes. Values are unique. ' +
    'The topology is only a suggestion, so any node can send messages to any other.',
  rpcs: [
    {
      type: 'topology',
      doc: "Suggests each node's neighbors. It's sent once, before any operations.",
      request: { topology: mapField(listField(textField)) },
      reply: {},
    },
    { type: 'broadcast', doc: 'Broadcasts a value.', request: { message: anyField }, reply: {} },
    {
      type: 'read',
      doc: 'Returns all values that this node has seen, in any order.',
      request: {},
      reply: { messages: listField(anyField) },
    },
  ],
  idempotent: ['read'],
  reusable: false,
  setup: ({ topology, nodes }) => ({
    type: 'topology',
    topology: namedTopology(topology, nodes),
  }),
  client: statelessClient({
    broadcast: (value) => singleRequest({ type: 'broadcast', message: value }, () => value),
    read: () => singleRequest({ type: 'read' }, (reply) => replyField(reply, 'messages')),
  }),
  plan: (_settings, random) => addAndRead(distinctValues('broadcast'), random),
  check: (history) => checkSetFull(history, { add: 'broadcast' }),
};

export const gSetWorkload: Workload = {
  name: 'g-set',
  doc: 'Maintain a set that all nodes eventually agree on. Elements are unique.',
  rpcs: [
    { type: 'add', doc: 'Adds an element to the set.', request: { element: anyField }, reply: {} },
    {
      type: 'read',
      doc: 'Returns all elements, in any order.',
      request: {},
      reply: { value: listField(anyField) },
    },
  ],
  idempotent: 'never',
  reusable: false,
  client: statelessClient({
    add: (value) => singleRequest({ type: 'add', element: value }, () => value),
    read: () => singleRequest({ type: 'read' }, (reply) => replyField(reply, 'value')),
  }),
  plan: (_settings, random) => addAndRead(distinctValues('add'), random),
  check: (history) => checkSetFull(history, { add: 'add' }),
};

/** As in Maelstrom, deltas range from -5 to 4. */
const DELTAS = 10;
const LOWEST_DELTA = -5;

export const pnCounterWorkload = counterWorkload({
  name: 'pn-counter',
  doc: 'Maintain a counter that holds the sum of all deltas. Deltas can be negative.',
  lowest: LOWEST_DELTA,
});

export const gCounterWorkload = counterWorkload({
  name: 'g-counter',
  doc: 'Maintain a counter that holds the sum of all deltas. Deltas are never negative.',
  lowest: 0,
});

/** Builds the `pn-counter` or `g-counter` workload, in which clients add to a shared counter through any node. */
function counterWorkload(options: { name: string; doc: string; lowest: number }): Workload {
  const { name, doc, lowest } = options;
  const deltas = DELTAS + LOWEST_DELTA - lowest;
  return {
    name,
    doc,
    rpcs: [
      {
        type: 'add',
        doc: 'Adds `delta` to the counter.',
        request: { delta: integerField },
        reply: {},
      },
      { type: 'read', doc: 'Returns the sum.', request: {}, reply: { value: integerField } },
    ],
    idempotent: 'never',
    reusable: false,
    client: statelessClient({
      add: (value) => singleRequest({ type: 'add', delta: value }, () => value),
      read: () => singleRequest({ type: 'read' }, (reply) => replyField(reply, 'value')),
    }),
    plan: (_settings, random) => {
      const add = (): Invocation => ({ f: 'add', value: lowest + random.integer(deltas) });
      return addAndRead(add, random);
    },
    check: checkCounter,
  };
}

/** Generates operations with the values 0, 1, 2, and so on. */
function distinctValues(f: string): () => Invocation {
  let next = 0;
  return () => ({ f, value: next++ });
}

/** Generates an even mix of adds and reads, followed by one final read per worker after recovery. */
function addAndRead(add: () => Invocation, random: Random): WorkloadPlan {
  return {
    main: mix([add, () => ({ f: 'read', value: null })], random),
    final: eachThread({ f: 'read', value: null, final: true }),
  };
}
