/**
 * Detects nodes that stop responding while their links are still up. For example, a host that loses power doesn't close
 * its connections. Each node is pinged regularly and must respond in time.
 *
 * We measure time in heartbeat intervals (beats), so that nodes aren't blamed when the master itself stalls. If
 * responses are slow in general, such as on a busy machine, nodes get more time.
 */
import { millis, type NodeId } from '../../core/ids.ts';
import type { Clock } from '../../host/transport.ts';

/** The interval between beats, in ms. */
const BEAT_MS = 1000;

/** A node is declared dead if it doesn't respond for this many beats. */
const SILENT_BEATS = 15;

/** The time limit is at least this multiple of the slowest response time from any node. */
const SLOWEST_ANSWER_FACTOR = 4;

interface HeartbeatOptions {
  readonly clock: Clock;
  /** The nodes that are currently expected to respond. */
  readonly watched: () => readonly NodeId[];
  /** Resolves to true if the node responds. Otherwise, resolves to false or never settles. */
  readonly ping: (id: NodeId) => Promise<boolean>;
  /** Called when the node hasn't responded for `ms`. */
  readonly onSilent: (id: NodeId, ms: number) => void;
  /** Reports that a node was unreachable for about `ms`. Called when the node responds again, or when the run ends. */
  readonly onUnreachable: (id: NodeId, ms: number, isBack: boolean) => void;
}

interface PendingPing {
  beats: number;
  /** False if the ping failed, in which case we resend it on the next beat. */
  inFlight: boolean;
}

export class Heartbeat {
  readonly #options: HeartbeatOptions;
  #pending = new Map<NodeId, PendingPing>();
  #slowestBeats = 0;
  #cancelTimer: (() => void) | undefined;

  constructor(options: HeartbeatOptions) {
    this.#options = options;
  }

  begin(): void {
    this.#cancelTimer = this.#options.clock.after(millis(BEAT_MS), () => {
      this.begin();
      this.#beat();
    });
  }

  end(): void {
    this.#cancelTimer?.();
    for (const [id, pending] of this.#pending) this.#close(id, pending, false);
  }

  #beat(): void {
    const { watched, onSilent } = this.#options;
    const ids = watched();
    // Drop the pending pings of nodes that we're no longer watching, which resets their missed-beat counts.
    this.#pending = new Map([...this.#pending].filter(([id]) => ids.includes(id)));
    const beatsMax = Math.max(SILENT_BEATS, SLOWEST_ANSWER_FACTOR * this.#slowestBeats);
    for (const id of ids) {
      const pending = this.#pending.get(id);
      if (pending === undefined) {
        void this.#ping(id, { beats: 0, inFlight: true });
      } else {
        pending.beats += 1;
        if (!pending.inFlight) void this.#ping(id, pending);
        if (pending.beats >= beatsMax) onSilent(id, pending.beats * BEAT_MS);
      }
    }
  }

  async #ping(id: NodeId, pending: PendingPing): Promise<void> {
    pending.inFlight = true;
    this.#pending.set(id, pending);
    pending.inFlight = await this.#options.ping(id);
    if (!pending.inFlight || this.#pending.get(id) !== pending) return;
    this.#close(id, pending, true);
    this.#slowestBeats = Math.max(this.#slowestBeats, pending.beats);
  }

  #close(id: NodeId, { beats }: PendingPing, isBack: boolean): void {
    this.#pending.delete(id);
    // The outage may have begun right after the previous response, so add two beats to cover the time we didn't count.
    if (beats > 0) this.#options.onUnreachable(id, (beats + 2) * BEAT_MS, isBack);
  }
}
