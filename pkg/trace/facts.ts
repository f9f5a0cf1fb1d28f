/**
 * The facts that runs of all kinds have: those of the master, and those of a node's host. Each kind of experiment
 * declares its own beside its protocol, in a file `facts.ts`.
 */
import { DIRECTIONS } from '../faults/schedule.ts';
import {
  anyJson,
  anyObject,
  anyText,
  byName,
  declareFacts,
  natural,
  type FactOf,
} from '../wire/facts.ts';
import {
  asBoolean,
  asNodeId,
  asNumber,
  list,
  messages,
  object,
  oneOf,
  optional,
  pair,
  that,
} from '../wire/schema.ts';
import { NETWORK_FAULTS } from '../faults/link-rules.ts';

const edgeList = list(pair(asNodeId, asNodeId), Infinity);
const share = { share: asNumber };

/** What a fault does to links. */
export const LINK_ACTIONS = {
  partition: { direction: oneOf(...DIRECTIONS) },
  cut: {
    edges: (value: unknown, path: string) =>
      typeof value === 'number' ? value : edgeList(value, path),
    seed: asNumber,
  },
  loss: share,
  duplicate: share,
  reorder: share,
  delay: { ms: asNumber },
};

export const MASTER_FACTS = declareFacts({
  /** The first record. The checks take the plan from it. */
  run: {
    version: optional(natural),
    experiment: optional(anyText),
    engine: optional(anyText),
    clock: optional(oneOf('wall', 'virtual')),
    seed: optional(asNumber),
    plan: optional(anyJson),
  },
  /** How far each node's clock is ahead of the master's. */
  clocks: { offsets: byName(object({ offsetMs: asNumber, errorMs: asNumber })) },
  /** An entry of the schedule begins or heals. */
  fault: {
    turn: oneOf('begin', 'heal'),
    /** Its place in the schedule. Older traces lack it. */
    entry: optional(natural),
    action: messages({
      crash: {},
      restart: {},
      pause: {},
      burn: {},
      clock: { ms: asNumber },
      ...LINK_ACTIONS,
    }),
    nodes: list(asNodeId, Infinity),
    /** It heals only because the run is over. */
    over: optional(asBoolean),
  },
  /** The process of a node is dead. */
  gone: { id: asNodeId, planned: optional(asBoolean), cause: optional(anyText) },
  /** A new process continues the work of a killed one. */
  back: { id: asNodeId },
  /** A living node did not answer for a while. */
  unreachable: { id: asNodeId, forMs: asNumber, isBack: optional(asBoolean) },
  /** The master, and presumably the whole run, stood still until now. */
  suspended: { forMs: asNumber },
  /** The last record. */
  end: {
    orderly: asBoolean,
    cause: optional(anyText),
    /** The run ended because this time had passed. */
    plannedMs: optional(asNumber),
    /** The run was stopped because a wait, such as `master.runMs`, timed out. Older traces say so only in `cause`. */
    timedOut: optional(asBoolean),
    /** When the experiment was over. Older traces lack it. */
    runMs: optional(asNumber),
    /** The entries of the schedule that began, but touched no message and held back no event. */
    idleFaults: optional(list(natural, Infinity)),
    /** The settings of `network` that touched no message. `cut`: nor did the cuts of a crowd, which have no records. */
    idleNetwork: optional(list(oneOf(...NETWORK_FAULTS, 'cut'), Infinity)),
  },
});

export type MasterFact<Kind = string> = FactOf<typeof MASTER_FACTS, Kind>;

const peerCounts = that(
  (value): value is readonly [sent: number, dropped: number, received: number] =>
    Array.isArray(value) && value.length === 3 && value.every((n) => Number.isSafeInteger(n)),
  'three counts',
);

export const HOST_FACTS = declareFacts({
  /** The planned crash. The node's `view` may be ahead of its facts, as a step ends before its first send. */
  crash: { afterSends: natural, view: optional(anyObject) },
  /** The link to a peer was closed for good. */
  severed: { peer: asNodeId, code: optional(anyText) },
  /** The node's last record. Every copy of a message counts as sent, also one that a fault drops. */
  counts: {
    sent: natural,
    received: natural,
    droppedByFault: natural,
    /** Extra copies made by the fault `duplicate`; contained in `sent`. */
    duplicatedByFault: natural,
    /** The size of the frames handed to links. */
    bytes: natural,
    /** The counts include processes of this node that were killed, which only the simulator can know. */
    isComplete: optional(asBoolean),
    byKind: byName(natural),
    peers: byName(peerCounts),
    view: optional(anyObject),
  },
});

export type HostFact<Kind = string> = FactOf<typeof HOST_FACTS, Kind>;

/** One node's counts of the experiment's messages. */
export type Counts = Omit<HostFact<'counts'>, 'kind' | 'view'>;

/** Recorded with `trace.level: full` only. Older traces have no ids. */
export const MESSAGE_FACTS = declareFacts({
  /** With `copies`, a fault made several, which have consecutive ids. */
  send: { to: asNodeId, id: optional(asNumber), copies: optional(natural), body: anyJson },
  drop: { to: asNodeId, body: anyJson },
  /** With `over`, it arrived after the end of the experiment. */
  receive: { from: asNodeId, id: optional(asNumber), over: optional(asBoolean), body: anyJson },
});

export type MessageFact = FactOf<typeof MESSAGE_FACTS>;
