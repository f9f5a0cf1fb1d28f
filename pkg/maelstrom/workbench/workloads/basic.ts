/** The workloads without keys: echo, unique ids, broadcast, sets and counters. */
import { jsonText, parseWithDoubles } from '../../json.ts';
import { checkEcho } from '../checkers/echo.ts';
import { anyField, listField, mapField, textField, integerField } from '../clients/fields.ts';
import { repeat, eachThread, mix } from '../generators/generator.ts';
import { singleRequest, statelessClient, replyField } from './operations.ts';
import type { Workload, Invocation, WorkloadPlan } from './workload.ts';
import { checkUniqueIds } from '../checkers/unique-ids.ts';
import { checkSetFull } from '../checkers/set-full.ts';
import { namedTopology } from './topology.ts';
import { checkCounter } from '../checkers/counter.ts';
import type { Random } from '../../../core/random.ts';

/** The number of different texts that `echo` sends. */
const TEXTS = 128;

/** `echo`: nodes return what they receive. */
export const echoWorkload: Workload = {
  name: 'echo',
  doc: 'Answer with the text of the request. The smallest thing that a node can do.',
  rpcs: [
    {
      type: 'echo',
      doc: 'Asks for its own `echo` back.',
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

/** `unique-ids`: nodes generate ids that are unique in the whole cluster. */
export const uniqueIdsWorkload: Workload = {
  name: 'unique-ids',
  doc: 'Answer each request with an id that no node has ever answered with; it may be of any type.',
  rpcs: [{ type: 'generate', doc: 'Asks for a new id.', request: {}, reply: { id: anyField } }],
  idempotent: [],
  reusable: true,
  client: statelessClient({
    generate: () => singleRequest({ type: 'generate' }, (reply) => replyField(reply, 'id')),
  }),
  plan: () => ({ main: repeat(() => ({ f: 'generate', value: null })) }),
  check: checkUniqueIds,
};

/** `broadcast`: every value that one node receives must reach all. */
export const broadcastWorkload: Workload = {
  name: 'broadcast',
  doc:
    'Spread every value to all nodes. Values are different from each other. ' +
    'The topology is a proposal: nodes may speak to whom they like.',
  rpcs: [
    {
      type: 'topology',
      doc: 'Comes once, before everything else: the neighbours that each node may use.',
      request: { topology: mapField(listField(textField)) },
      reply: {},
    },
    { type: 'broadcast', doc: 'A value to be spread.', request: { message: anyField }, reply: {} },
    {
      type: 'read',
      doc: 'Asks for all values that this node has seen, in any order.',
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

/** `g-set`: a grow-only set. */
export const gSetWorkload: Workload = {
  name: 'g-set',
  doc: 'Keep a set that all nodes agree on in the end. Elements are different from each other.',
  rpcs: [
    { type: 'add', doc: 'An element to be added.', request: { element: anyField }, reply: {} },
    {
      type: 'read',
      doc: 'Asks for all elements, in any order.',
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

/** Added numbers lie in [-5, 4], as in Maelstrom. */
const DELTAS = 10;
const LOWEST_DELTA = -5;

export const pnCounterWorkload = counterWorkload({
  name: 'pn-counter',
  doc: 'Keep the sum of everything that was added, which may be negative.',
  lowest: LOWEST_DELTA,
});

export const gCounterWorkload = counterWorkload({
  name: 'g-counter',
  doc: 'Keep the sum of everything that was added, which is never negative.',
  lowest: 0,
});

/** `pn-counter` and `g-counter`: a number to which clients of all nodes add. */
function counterWorkload(options: { name: string; doc: string; lowest: number }): Workload {
  const { name, doc, lowest } = options;
  const deltas = DELTAS + LOWEST_DELTA - lowest;
  return {
    name,
    doc,
    rpcs: [
      { type: 'add', doc: 'Adds `delta`.', request: { delta: integerField }, reply: {} },
      { type: 'read', doc: 'Asks for the sum.', request: {}, reply: { value: integerField } },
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

/** Makes operations with the values 0, 1, 2, and so on. */
function distinctValues(f: string): () => Invocation {
  let next = 0;
  return () => ({ f, value: next++ });
}

/** Generates adds and reads in equal shares, and after recovery one final read per thread. */
function addAndRead(add: () => Invocation, random: Random): WorkloadPlan {
  return {
    main: mix([add, () => ({ f: 'read', value: null })], random),
    final: eachThread({ f: 'read', value: null, final: true }),
  };
}
