/**
 * Tracks rumors that have been announced but not yet received, and decides when to request (graft) each one and from
 * which peer.
 *
 * An announcement can arrive before its payload, so a node waits before it contacts the first announcer. This wait is
 * `graftMs` or the recent lag between announcements and payloads, whichever is longer. The timeout for the response is
 * `graftAgainMs` or the recent response time, whichever is longer. After that, the node tries the announcers
 * round-robin until the rumor expires (`horizonMs`), doubling the timeout after every two requests. At most `graftsMax`
 * requests can be in flight. Additional requests are deferred, and their payloads usually arrive in the meantime.
 *
 * The two timers come from Plumtree (see `broadcast.ts`), section 3.8. Ours also adapt to measured delays, within
 * bounds. With fixed timers, every node requests every rumor when a tree is slow (riak_core, issue 371).
 */
import type { NodeId } from '../../../core/ids.ts';
import { rumorId, type RumorId, type ParsedRumorId } from '../rumor.ts';
import { DelayEstimate } from './delays.ts';
import type { ReliableSettings } from './settings.ts';
import { getOrInsert } from '../../../core/maps.ts';

interface MissingRumor {
  readonly name: ParsedRumorId;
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
  /** The extra time, in ms, that this payload takes to arrive because of its size. */
  readonly slackMs: number;
}

interface RepairRequest {
  readonly to: NodeId;
  readonly names: ParsedRumorId[];
  /** Whether to also subscribe to future rumors from the same origins. */
  readonly adopt: boolean;
}

/** The maximum number of times that the response timeout is doubled. */
const DOUBLINGS_MAX = 4;

/**
 * Delays measured under load soon become stale, so each estimate is halved after this many ms without a sample. The
 * estimate of the payload lag decays more slowly. Otherwise, on a slow network with infrequent rumors, it would expire
 * between rumors, and nodes would request payloads that are already on their way.
 */
const [LAG_HALF_LIFE_MS, REPLY_HALF_LIFE_MS] = [10_000, 1000];

/** Marks a peer that was asked more than once, so its response time is ambiguous (P. Karn, C. Partridge 1987). */
const AMBIGUOUS = -1;

/** The maximum number of entries in `#grafted`. */
const GRAFTED_MAX = 64;

export class MissingRumors {
  readonly #settings: ReliableSettings;
  readonly #rumors = new Map<RumorId, MissingRumor>();
  /** When each rumor was first announced. Only holds rumors that were fetched by request before any push arrived. */
  #grafted: Map<RumorId, number> | undefined;
  /** An estimate of how long a payload takes to arrive after its announcement. */
  readonly #lag: DelayEstimate;
  /** An estimate of how long a peer takes to respond to a request. */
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

  /** When the next request is due, or Infinity if there isn't one. O(size). */
  get dueAt(): number {
    let earliest = Infinity;
    for (const { dueAt } of this.#rumors.values()) earliest = Math.min(earliest, dueAt);
    return earliest;
  }

  /**
   * Records that a peer has a rumor that this node is missing.
   * @returns when to request the rumor, or Infinity if `missingMax` rumors are already being tracked.
   */
  recordAnnouncement(
    name: ParsedRumorId,
    { by, offered, slackMs }: Announcement,
    now: number,
  ): number {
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
    // Don't wait for a push if the rumor was offered or already requested, because no push is expected. Also skip the
    // backoff for unresponsive peers, because this peer has just announced the rumor.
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

  /** Samples the lag of a push that arrived after this node had already fetched the rumor by request. */
  recordLatePush(id: RumorId, now: number): void {
    const announcedAt = this.#grafted?.get(id);
    if (announcedAt === undefined) return;
    this.#grafted?.delete(id);
    this.#lag.sample(now - announcedAt, now);
  }

  /** Returns the requests that are due and marks them as sent. O(size). */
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

/** Appends an announcer if there is room. With `first`, prepends it instead and drops the last announcer if needed. */
function withAnnouncer(
  announcers: readonly NodeId[],
  { by, first }: { readonly by: NodeId; readonly first: boolean },
  sizeMax: number,
): readonly NodeId[] {
  if (first) return [by, ...announcers.filter((id) => id !== by)].slice(0, sizeMax);
  if (announcers.length >= sizeMax || announcers.includes(by)) return announcers;
  return [...announcers, by];
}
