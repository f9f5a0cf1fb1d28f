/**
 * The events common to all runs, which are recorded by the master and by each node's host. Each experiment kind
 * declares its own events in a `facts.ts` file next to its protocol.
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

/** The faults that affect links. */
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
  /** The first record. The checks read the plan from it. */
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
  /** A scheduled fault starts or heals. */
  fault: {
    turn: oneOf('begin', 'heal'),
    /** The fault's index in the schedule. Missing from older traces. */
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
    /** The fault healed only because the run ended. */
    over: optional(asBoolean),
  },
  /** A node's process has exited. */
  gone: { id: asNodeId, planned: optional(asBoolean), cause: optional(anyText) },
  /** A new process has replaced a killed one. */
  back: { id: asNodeId },
  /** A live node didn't respond for a while. */
  unreachable: { id: asNodeId, forMs: asNumber, isBack: optional(asBoolean) },
  /** The master, and presumably the whole run, was suspended until now. */
  suspended: { forMs: asNumber },
  /** The last record. */
  end: {
    orderly: asBoolean,
    cause: optional(anyText),
    /** The run ended because this planned duration elapsed. */
    plannedMs: optional(asNumber),
    /** Whether a timeout, such as `master.runMs`, stopped the run. Older traces record this only in `cause`. */
    timedOut: optional(asBoolean),
    /** When the experiment ended. Missing from older traces. */
    runMs: optional(asNumber),
    /** The schedule entries that started but didn't affect any message or delay any event. */
    idleFaults: optional(list(natural, Infinity)),
    /**
     * The `network` settings that affected no messages. `cut` stands for the cuts in a large-scale simulation, which
     * aren't recorded individually.
     */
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
  /**
   * A planned crash. It interrupts a step's effects, so `view` can include changes whose events were never recorded.
   */
  crash: { afterSends: natural, view: optional(anyObject) },
  /** The link to a peer was closed permanently. */
  severed: { peer: asNodeId, code: optional(anyText) },
  /** The node's last record. Every copy of a message counts as sent, even if a fault drops it. */
  counts: {
    sent: natural,
    received: natural,
    droppedByFault: natural,
    /** Extra copies made by the `duplicate` fault. They're included in `sent`. */
    duplicatedByFault: natural,
    /** The total size of the frames passed to links. */
    bytes: natural,
    /** Whether the counts include this node's killed processes. Only the simulator can count those. */
    isComplete: optional(asBoolean),
    byKind: byName(natural),
    peers: byName(peerCounts),
    view: optional(anyObject),
  },
});

export type HostFact<Kind = string> = FactOf<typeof HOST_FACTS, Kind>;

/** One node's protocol message counts. */
export type Counts = Omit<HostFact<'counts'>, 'kind' | 'view'>;

/** Only recorded with `trace.level: full`. Older traces have no message IDs. */
export const MESSAGE_FACTS = declareFacts({
  /** `copies` is set if a fault duplicated the message. The copies have consecutive IDs. */
  send: { to: asNodeId, id: optional(asNumber), copies: optional(natural), body: anyJson },
  drop: { to: asNodeId, body: anyJson },
  /** `over` is set if the message arrived after the experiment ended. */
  receive: { from: asNodeId, id: optional(asNumber), over: optional(asBoolean), body: anyJson },
});

export type MessageFact = FactOf<typeof MESSAGE_FACTS>;
