/** The settings of membership, each with its trade-offs. Times are in milliseconds. */

/** At most this many members are notified directly that a member has joined. The others receive it as news. */
export const INTRODUCTIONS_MAX = 256;

export interface MembershipSettings {
  /**
   * The time between two probes of a healthy node. A shorter period detects a crash sooner, by about 1.6 times
   * the difference, and costs two messages per node and period. At least twice `directMs`.
   */
  readonly probeMs: number;
  /**
   * After this time without an answer, helpers probe the target too; they have the rest of the period. It must
   * be longer than a round trip between loaded processes, or every probe costs eight more messages.
   */
  readonly directMs: number;
  /**
   * `probeMs` and `directMs` are multiplied by this for a member that has not sent this node a message yet: a
   * connection has to be made first, and when many nodes start at once, making connections keeps them busy. 1
   * where all nodes are connected.
   */
  readonly firstContactFactor: number;
  /**
   * How many other members are asked to probe a silent target. Each one lowers the chance that message loss
   * looks like a crash.
   */
  readonly helpers: number;
  /**
   * A helper sends a nack after this share of `directMs` without an answer, to show that the helper itself is
   * reachable.
   */
  readonly nackShare: number;
  /**
   * The shortest time that a member is a suspect before it counts as dead. It is multiplied by log10 of the
   * number of members when that is above 1. Within this time the member must learn of the suspicion, and its
   * refutation must spread: several periods.
   */
  readonly suspicionMinMs: number;
  /** A suspicion without confirmations lasts this many times as long. It limits the harm of a single unhealthy node. */
  readonly suspicionFactor: number;
  /** This many further accusers reduce a suspicion to its shortest time. */
  readonly confirmations: number;
  /** The worst health score of a node; its times are (score + 1) times as long. 0 gives plain SWIM. */
  readonly healthMax: number;
  /**
   * Events that are later than this count against the node's own health. Below `directMs`, and above the usual
   * delay of timers.
   */
  readonly lagMs: number;
  /**
   * News is sent this many times ceil(log10(members + 1)). Higher values reach all members more reliably, with
   * larger messages.
   */
  readonly retransmit: number;
  /**
   * When the state of a member changes, the news does not wait for the next probe: it is pushed at once to this
   * many others, which push it on if it is new to them. When a member joins, the node that it contacted notifies
   * all its contacts, and the news is passed on to twice as many. 0: news travels with probes only, up to half a
   * second later.
   */
  readonly pushPeers: number;
  /**
   * One push collects the news of this time, or of 2 ms for each member that it is about if that is longer. An
   * unhealthy node waits longer: when all nodes are busy, waves of news would keep them busy.
   */
  readonly pushMs: number;
  /**
   * The most updates in one message, at most 120, of about a hundred bytes each. When many members come or go at
   * once, a lower value takes longer: for 100 joining members 0.5 s with 64, and 3.6 s with 16.
   */
  readonly updatesMax: number;
  /** The shortest time between two exchanges of whole views while views differ for no known reason. */
  readonly syncMs: number;
  /** The number of members with which a joining node exchanges views. */
  readonly joinSyncs: number;
  /** The time between two pings to dead members: a healed partition is noticed after about this time. */
  readonly announceMs: number;
  /**
   * How long dead members and those that left are remembered. If a partition lasts longer, its sides do not find
   * each other by themselves. If news can be older than this, it can bring dead members back to life.
   */
  readonly tombstoneMs: number;
}

export const MEMBERSHIP_DEFAULTS: MembershipSettings = {
  probeMs: 250,
  directMs: 100,
  firstContactFactor: 2,
  helpers: 3,
  nackShare: 0.8,
  suspicionMinMs: 1000,
  suspicionFactor: 5,
  confirmations: 3,
  healthMax: 8,
  lagMs: 50,
  retransmit: 4,
  pushPeers: 3,
  pushMs: 20,
  updatesMax: 64,
  syncMs: 2000,
  joinSyncs: 3,
  announceMs: 2000,
  tombstoneMs: 600_000,
};
