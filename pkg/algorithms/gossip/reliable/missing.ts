/**
 * The rumors that this node lacks although peers have announced them, and when to request (graft) each rumor
 * from which peer.
 *
 * An announcement may overtake the payload, so a node waits before it asks the first announcer: at least
 * `graftMs`, and as long as payloads recently lagged behind announcements. Then it waits for the reply: at least
 * `graftAgainMs`, and as long as replies recently took. After that it asks the next announcer, in turn, until
 * the rumor is beyond the horizon; the wait doubles with every second request. At most `graftsMax` requests are
 * in flight. Further requests wait, and usually the payload arrives by itself.
 *
 * Source: Plumtree (see `broadcast.ts`), section 3.8: the two timers. Added here: the timers follow measured
 * delays, and are bounded. With fixed timers every node requests everything when a tree is slow (riak_core,
 * issue 371).
 */
import type { NodeId } from '../../../core/ids.ts';
import { rumorId, type RumorId, type RumorName } from '../rumor.ts';
import { DelayEstimate } from './delays.ts';
import type { ReliableSettings } from './settings.ts';
import { getOrInsert } from '../../../core/maps.ts';

interface MissingRumor {
  readonly name: RumorName;
  readonly announcedAt: number;
  /** The peers that have the rumor, in the order in which they will be asked. */
  announcers: readonly NodeId[];
  dueAt: number;
  /** The number of requests sent. */
  tries: number;
  /** When the last request was sent. */
  requestedAt: number;
  /** When each peer was asked. */
  requestTimes: Map<NodeId, number> | undefined;
  slackMs: number;
  adopt: boolean;
}

/** What an announcement says about a rumor. */
export interface Announcement {
  readonly by: NodeId;
  /** Whether the payload is sent only on request. */
  readonly offered: boolean;
  /** The extra time that this payload takes to arrive because of its size, in ms. */
  readonly slackMs: number;
}

/** Which peer to ask for which rumors. */
interface RepairRequest {
  readonly to: NodeId;
  readonly names: RumorName[];
  /** Whether to ask for future rumors of their origins as well. */
  readonly adopt: boolean;
}

/** How often the wait for a reply is doubled. */
const DOUBLINGS_MAX = 4;

/**
 * Delays measured under load say little later: half of the estimate is forgotten after this many ms without
 * samples. The estimate for payloads decays more slowly: if the network is slow and rumors are rare, a request
 * that is too early costs an additional payload.
 */
const [LAG_HALF_LIFE_MS, REPLY_HALF_LIFE_MS] = [10_000, 1000];

/** Requested more than once, so it is unknown which request was answered (P. Karn, C. Partridge 1987). */
const AMBIGUOUS = -1;

/** For this many rumors that came by request, the node remembers when they were first announced. */
const GRAFTED_MAX = 64;

export class MissingRumors {
  readonly #settings: ReliableSettings;
  readonly #rumors = new Map<RumorId, MissingRumor>();
  /** The time of the first announcement of each rumor that came by request before it was pushed. */
  #grafted: Map<RumorId, number> | undefined;
  /** How far payloads lag behind announcements, and how long replies take. */
  readonly #lag: DelayEstimate;
  readonly #replyDelay: DelayEstimate;

  constructor(settings: ReliableSettings) {
    const { graftMs, graftAgainMs, graftMsMax: maxMs } = settings;
    this.#settings = settings;
    this.#lag = new DelayEstimate({ minMs: graftMs, maxMs, halvedMs: LAG_HALF_LIFE_MS });
    this.#replyDelay = new DelayEstimate({
      minMs: graftAgainMs,
      maxMs,
      halvedMs: REPLY_HALF_LIFE_MS,
    });
  }

  get size(): number {
    return this.#rumors.size;
  }

  /** When the next request is due; Infinity when there is none. O(size). */
  get dueAt(): number {
    let earliest = Infinity;
    for (const { dueAt } of this.#rumors.values()) earliest = Math.min(earliest, dueAt);
    return earliest;
  }

  /**
   * Records that a peer has a rumor that this node lacks.
   * @returns when to request the rumor; Infinity when `missingMax` rumors are already tracked.
   */
  recordAnnouncement(name: RumorName, { by, offered, slackMs }: Announcement, now: number): number {
    const { announcersMax, missingMax } = this.#settings;
    const id = rumorId(name);
    let rumor = this.#rumors.get(id);
    if (rumor === undefined) {
      if (this.#rumors.size >= missingMax) return Infinity;
      rumor = {
        name,
        announcedAt: now,
        announcers: [],
        dueAt: Infinity,
        tries: 0,
        requestedAt: -Infinity,
        requestTimes: undefined,
        slackMs,
        adopt: true,
      };
      this.#rumors.set(id, rumor);
    }
    rumor.announcers = withAnnouncer(rumor.announcers, { by, first: offered }, announcersMax);
    rumor.slackMs = Math.max(rumor.slackMs, slackMs);
    rumor.adopt &&= !offered;
    // An offered rumor, or one that was already requested, does not arrive by itself, so there is no wait for
    // the payload. A peer that has just announced it is asked without the doubled waits for silent peers.
    const skipsLag = offered || rumor.tries > 0;
    const dueAt = skipsLag
      ? rumor.requestedAt + this.#replyDelay.waitMs(now) + rumor.slackMs
      : now + this.#lag.waitMs(now);
    rumor.dueAt = Math.min(rumor.dueAt, dueAt);
    return rumor.dueAt;
  }

  /** Records the first arrival of a rumor, and samples its delay. */
  recordArrival(id: RumorId, from: NodeId, now: number): void {
    const rumor = this.#rumors.get(id);
    if (rumor === undefined || rumor.tries === 0) {
      this.#lag.sample(rumor === undefined ? 0 : now - rumor.announcedAt, now);
    } else {
      const requestedAt = rumor.requestTimes?.get(from);
      if (requestedAt !== undefined && requestedAt !== AMBIGUOUS)
        this.#replyDelay.sample(now - requestedAt, now);
      if (rumor.adopt) this.#rememberGrafted(id, rumor.announcedAt);
    }
    this.#rumors.delete(id);
  }

  /** Samples the lag of a push that came after a request: the rumor would have arrived without that request. */
  recordLatePush(id: RumorId, now: number): void {
    const announcedAt = this.#grafted?.get(id);
    if (announcedAt === undefined) return;
    this.#grafted?.delete(id);
    this.#lag.sample(now - announcedAt, now);
  }

  /** The requests that are due; they count as sent. O(size). */
  takeDueRequests(now: number): Iterable<RepairRequest> {
    const { horizonMs, graftsMax } = this.#settings;
    const requests = new Map<string, RepairRequest>();
    let slots = graftsMax - this.#countInFlight(now);
    for (const [id, rumor] of this.#rumors) {
      if (rumor.dueAt > now) continue;
      const [to, ...others] = rumor.announcers;
      if (to === undefined || now - rumor.announcedAt > horizonMs) {
        this.#rumors.delete(id);
        continue;
      }
      rumor.announcers = [...others, to];
      if (slots > 0) {
        slots -= 1;
        rumor.tries += 1;
        rumor.requestedAt = now;
        rumor.requestTimes ??= new Map<NodeId, number>();
        rumor.requestTimes.set(to, rumor.requestTimes.has(to) ? AMBIGUOUS : now);
        const { name, adopt } = rumor;
        getOrInsert(requests, `${to} ${adopt}`, () => ({ to, names: [], adopt })).names.push(name);
      }
      rumor.dueAt = now + this.#waitMs(rumor, now);
    }
    return requests.values();
  }

  /** Removes the announcers that are no longer participants. */
  retainPeers(isMember: (id: NodeId) => boolean): void {
    for (const rumor of this.#rumors.values()) rumor.announcers = rumor.announcers.filter(isMember);
  }

  #countInFlight(now: number): number {
    let count = 0;
    for (const { tries, dueAt } of this.#rumors.values()) if (tries > 0 && dueAt > now) count += 1;
    return count;
  }

  #waitMs({ tries, slackMs }: MissingRumor, now: number): number {
    const doublings = Math.min(Math.max(0, tries - 1) >> 1, DOUBLINGS_MAX);
    return (
      slackMs + Math.min(this.#settings.graftMsMax, this.#replyDelay.waitMs(now) * 2 ** doublings)
    );
  }

  #rememberGrafted(id: RumorId, announcedAt: number): void {
    const grafted = (this.#grafted ??= new Map<RumorId, number>());
    if (grafted.size >= GRAFTED_MAX) grafted.clear();
    grafted.set(id, announcedAt);
  }
}

/**
 * The list with one more announcer, if there is room. With `first`, the announcer goes to the front, and always
 * fits.
 */
function withAnnouncer(
  announcers: readonly NodeId[],
  { by, first }: { readonly by: NodeId; readonly first: boolean },
  sizeMax: number,
): readonly NodeId[] {
  if (first) return [by, ...announcers.filter((id) => id !== by)].slice(0, sizeMax);
  if (announcers.length >= sizeMax || announcers.includes(by)) return announcers;
  return [...announcers, by];
}
