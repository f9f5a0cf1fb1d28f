/**
 * The settings of reliable gossip. The defaults suit processes on one machine or in one local network, where a
 * message takes a few milliseconds. On slower networks the waits for payloads, replies and acks adapt to
 * measured delays. This takes some dozens of rumors, each of which costs two or three payloads per delivery.
 */
import { IDS_MAX } from './id-spans.ts';

export interface ReliableSettings {
  /**
   * Payloads above this many bytes are offered before they are sent. So each node receives one copy, at the cost
   * of a round trip per hop.
   */
  readonly eagerBytesMax: number;
  /**
   * A peer is pruned after it has pushed this many duplicates (per root). With 1 the first rumor fixes the tree,
   * however good or bad it is. Higher values give better trees, at the cost of as many additional copies.
   */
  readonly pruneThreshold: number;
  /**
   * The most children that a node accepts for one root. Further nodes get what they request, but nothing is
   * pushed to them.
   */
  readonly childrenMax: number;
  /**
   * The number of roots whose trees are remembered. Beyond that the least recently used tree is dropped, and
   * built again when needed.
   */
  readonly rootsMax: number;
  /**
   * Ids received within this many ms are announced in one message. Higher values cost fewer messages, and repair
   * later.
   */
  readonly lazyMs: number;
  /** The number of random peers for each announcement; with 0 nothing is announced. */
  readonly lazyPeers: number;
  /**
   * The shortest time in ms that a node waits for the payload of an announced rumor before it requests it. It
   * should be longer than payloads lag behind announcements, or they arrive twice. The wait grows with the
   * measured lag.
   */
  readonly graftMs: number;
  /**
   * The shortest wait for a reply before the next announcer is asked. It is doubled after every second request,
   * at most 4 times.
   */
  readonly graftAgainMs: number;
  /** The upper limit of both waits. */
  readonly graftMsMax: number;
  /**
   * The most payloads requested and not received, and the most that are sent in reply to one request. It bounds
   * a storm of requests.
   */
  readonly graftsMax: number;
  /** The most bytes of payloads sent in reply to one request. A single larger payload is sent too. */
  readonly answerBytesMax: number;
  /** The number of announcers remembered for each missing rumor. */
  readonly announcersMax: number;
  /** The most missing rumors that a node remembers. Further rumors will be announced again. */
  readonly missingMax: number;
  /** Whether nodes acknowledge rumors to their origins, and origins request acks from silent nodes. */
  readonly receipts: boolean;
  /**
   * Control messages about direct rumors wait for this many ms, times the number of participants, times the
   * rumors of the last second, and at most for `paceMsMax`. In that time most of them can travel with a rumor of
   * this node. Higher values cost fewer messages, but acks and repairs come later by as much.
   */
  readonly paceMs: number;
  readonly paceMsMax: number;
  /**
   * Acks for one origin within this many ms travel in one message, and so does other information about direct
   * rumors.
   */
  readonly ackMs: number;
  /**
   * The origin requests missing acks after this many ms plus the control delay (`paceMs`), or after three times
   * the usual delay of half of the acks if that is longer. A silent peer is asked again after `askMs`, then
   * after twice that, up to `askMsMax`.
   */
  readonly askMs: number;
  readonly askMsMax: number;
  /** The most peers that are asked at a time. */
  readonly asksMax: number;
  /** The approximate time between two comparisons with a random peer, while the node stores rumors. Infinity: never. */
  readonly syncMs: number;
  /** The horizon: a rumor older than this many ms is forgotten and never repaired. */
  readonly horizonMs: number;
  /**
   * The number of rumors stored for repair, at most `IDS_MAX`. Beyond that the oldest are dropped before the
   * horizon.
   */
  readonly storeMax: number;
  /** The limit of the store in bytes of payloads. The latest rumor is stored whatever its size. */
  readonly storeBytesMax: number;
  /** The number of origins whose ids are remembered. Rumors of a forgotten origin count as new if they arrive again. */
  readonly originsMax: number;
  /** The number of runs of ids remembered for each origin. Beyond that the oldest gap is given up. */
  readonly runsMax: number;
}

export const RELIABLE_DEFAULTS: ReliableSettings = {
  eagerBytesMax: 16_384,
  pruneThreshold: 2,
  childrenMax: 32,
  rootsMax: 1024,
  lazyMs: 20,
  lazyPeers: 3,
  graftMs: 50,
  graftAgainMs: 50,
  graftMsMax: 2000,
  graftsMax: 32,
  answerBytesMax: 1_048_576,
  announcersMax: 4,
  missingMax: 4096,
  receipts: true,
  paceMs: 1,
  paceMsMax: 500,
  ackMs: 10,
  askMs: 100,
  askMsMax: 5000,
  asksMax: 64,
  syncMs: 1000,
  horizonMs: 60_000,
  storeMax: Math.min(4096, IDS_MAX),
  storeBytesMax: 67_108_864,
  originsMax: 16_384,
  runsMax: 256,
};
