/** Routes messages between links and channels, schedules writes, and tracks whether any link is congested. */
import { invariant, type LabError } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { ChannelCounts, ChannelOwner } from './channel.ts';
import { CHANNELS_MAX } from './frames.ts';
import type { Receiver } from './inbound.ts';
import type { Link, LinkOwner } from './link.ts';
import type { MeshLimits } from './limits.ts';

/** A channel with any message type. */
interface AnyChannel extends Receiver {
  readonly counts: ChannelCounts;
  drained(): void;
}

/** The handlers for link events. They're called on a later turn of the event loop than the event itself. */
type LinkEvents = Pick<LinkOwner, 'failed' | 'stallChanged'>;

/** A pending call to `flushed`. */
interface FlushWaiter {
  readonly connectedOnly: boolean;
  readonly finish: (isIdle: boolean) => void;
}

export class LinkTable implements LinkOwner, ChannelOwner {
  readonly limits: MeshLimits;
  readonly links = new Map<NodeId, Link>();
  /** Removed peers, whose connections are rejected until they're added again. */
  readonly removed = new Set<NodeId>();
  /** The peer whose data is written before any other peer's. */
  priorityPeer: NodeId | undefined;
  /** Indexed by channel number. */
  readonly channels: (AnyChannel | undefined)[] = [];
  readonly #events: LinkEvents;
  readonly #flushWaiters = new Set<FlushWaiter>();
  #congestedCount = 0;
  #dirtyLinks: Link[] = [];
  #deferred: (() => void)[] = [];
  #scheduled = false;

  constructor(limits: MeshLimits, events: LinkEvents) {
    this.limits = limits;
    this.#events = events;
  }

  addChannel(number: number, channel: AnyChannel): void {
    const isValid = Number.isInteger(number) && number >= 0 && number < CHANNELS_MAX;
    invariant(
      isValid && this.channels[number] === undefined,
      `Channel ${number} is out of range or already in use`,
    );
    this.channels[number] = channel;
  }

  /** Runs `call` on a later turn of the event loop. Deferred calls run in order. */
  defer(call: () => void): void {
    this.#deferred.push(call);
    this.#schedule();
  }

  /** Writes the pending data on every link. */
  flush(): void {
    if (this.priorityPeer !== undefined) this.links.get(this.priorityPeer)?.flush();
    const dirty = this.#dirtyLinks;
    this.#dirtyLinks = [];
    for (const link of dirty) {
      link.flush();
      if (this.#flushWaiters.size > 0) link.requestAck();
    }
  }

  /**
   * Whether all messages have been delivered. Ignores peers that have failed, were removed, or never connected.
   * @param connectedOnly Whether to also ignore peers that are currently disconnected.
   */
  isIdle(connectedOnly: boolean): boolean {
    for (const link of this.links.values()) {
      const matters = connectedOnly ? link.connected : link.session !== undefined;
      if (matters && link.queuedBytes > 0) return false;
    }
    return true;
  }

  /** Waits until `isIdle` returns true. Resolves to false on timeout, or if the links are closed first. */
  flushed(timeoutMs: number, connectedOnly: boolean): Promise<boolean> {
    if (this.isIdle(connectedOnly)) return Promise.resolve(true);
    return new Promise((resolve) => {
      const finish = (isIdle: boolean): void => {
        clearTimeout(timer);
        this.#flushWaiters.delete(waiter);
        resolve(isIdle);
      };
      const waiter = { connectedOnly, finish };
      const timer = setTimeout(() => finish(false), timeoutMs);
      this.#flushWaiters.add(waiter);
      this.flush();
      for (const link of this.links.values()) link.requestAck();
    });
  }

  /** Closes every link, and ends the waits for them, whose timers would otherwise keep the process alive. */
  close(): void {
    for (const { finish } of this.#flushWaiters) finish(false);
    for (const link of this.links.values()) link.close();
  }

  linkTo(id: NodeId): Link | undefined {
    const link = this.links.get(id);
    if (link === undefined) invariant(this.removed.has(id), `${id} is not a peer of this process`);
    return link;
  }

  congested(): boolean {
    return this.#congestedCount > 0;
  }

  releaseHeld(): void {
    for (const link of this.links.values()) link.release();
  }

  scheduleFlush(link: Link): void {
    this.#dirtyLinks.push(link);
    this.#schedule();
  }

  /** Writes immediately. If a priority peer is set, waits for the next flush so that the priority peer goes first. */
  writeUrgently(link: Link): void {
    if (this.priorityPeer === undefined) link.write(false);
  }

  congestionChanged(link: Link): void {
    this.#congestedCount += link.congested ? 1 : -1;
    if (this.#congestedCount > 0) return;
    this.defer(() => {
      for (const channel of this.channels) if (this.#congestedCount === 0) channel?.drained();
    });
  }

  stallChanged(link: Link, isStalled: boolean): void {
    this.defer(() => this.#events.stallChanged(link, isStalled));
  }

  progressed(link?: Link): void {
    for (const { connectedOnly, finish } of this.#flushWaiters)
      if (this.isIdle(connectedOnly)) finish(true);
    if (this.#flushWaiters.size > 0) link?.requestAck();
  }

  failed(link: Link, error: LabError): void {
    this.progressed();
    this.defer(() => this.#events.failed(link, error));
  }

  /**
   * Schedules a single `setImmediate` for all links. The callback runs after this turn's I/O events and before the
   * process waits for more I/O, so all messages sent while reading from many sockets are batched by link.
   */
  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    setImmediate(() => {
      this.#scheduled = false;
      this.flush();
      const calls = this.#deferred;
      this.#deferred = [];
      for (const call of calls) call();
    });
  }
}
