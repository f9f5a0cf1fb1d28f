/**
 * Holds messages for peers whose links have stalled. A link buffers data until the peer accepts it, so the buffer would
 * never drain if the peer lost power. Messages wait here instead, and only for as long as they're useful:
 *
 * - Calls are kept until they time out. Group updates are kept until a newer one replaces them or the peer is lost.
 * - Gossip messages are kept for as long as the gossip protocol would try to recover a lost message.
 * - Membership and agreement messages are dropped, because those protocols retransmit.
 *
 * Responses go straight to the link, because their number is bounded by the calls that the peer has already made.
 */
import { LabError } from '../../core/errors.ts';
import { millis, type Millis, type NodeId } from '../../core/ids.ts';
import { encode } from '../../wire/codec.ts';
import { writeServiceMessage, type ServiceMessage } from '../message.ts';
import { subjectOf } from '../groups/group-update.ts';
import { INTERNAL_RPC } from './rpc.ts';

const GOSSIP_MS = 60_000;
const SWEEP_MS = millis(1000);

interface HeldMessage {
  readonly message: ServiceMessage;
  readonly bytes: number;
  readonly heldAt: number;
}

interface Backlog {
  messages: HeldMessage[];
  roomBytes: number;
}

interface StallPort {
  readonly now: () => Millis;
  readonly isPending: (peer: NodeId, call: number) => boolean;
  /** Rejects a call that doesn't fit in the backlog. */
  readonly refuse: (peer: NodeId, call: number, error: LabError) => void;
  readonly setTimer: (afterMs: Millis, fire: () => void) => void;
}

export class StalledPeers {
  readonly #port: StallPort;
  readonly #backlogs = new Map<NodeId, Backlog>();
  #isSweepDue = false;

  constructor(port: StallPort) {
    this.#port = port;
  }

  /** The number of messages being held. */
  get size(): number {
    return [...this.#backlogs.values()].reduce((sum, { messages }) => sum + messages.length, 0);
  }

  begin(peer: NodeId, roomBytes: number): void {
    if (!this.#backlogs.has(peer)) this.#backlogs.set(peer, { messages: [], roomBytes });
  }

  /** @returns the messages that still need to be sent, in order. */
  end(peer: NodeId): readonly ServiceMessage[] {
    const { messages = [] } = this.#backlogs.get(peer) ?? {};
    this.#backlogs.delete(peer);
    return this.#stillOfUse(peer, messages).map(({ message }) => message);
  }

  /** Holds or drops a message if its peer is stalled. Returns false if the caller should send it now. */
  take(peer: NodeId, message: ServiceMessage): boolean {
    const backlog = this.#backlogs.size === 0 ? undefined : this.#backlogs.get(peer);
    if (backlog === undefined || message.kind === 'answer') return false;
    if (message.kind === 'membership' || message.kind === 'agreement') return true;
    const { start, end } = encode(writeServiceMessage(message));
    const bytes = end - start;
    if (bytes <= backlog.roomBytes) {
      backlog.roomBytes -= bytes;
      backlog.messages.push({ message, bytes, heldAt: this.#port.now() });
      this.#sweepSoon();
    } else if (message.kind === 'call') {
      const error = new LabError(
        'ERR_QUEUE_FULL',
        "The peer isn't responding, and the queue of messages for it has reached queueBytesMax.",
      );
      this.#port.refuse(peer, message.id, error);
    }
    return true;
  }

  #stillOfUse(peer: NodeId, messages: readonly HeldMessage[]): HeldMessage[] {
    const lastUpdates = new Map(messages.map((held) => [updateSubjectOf(held.message), held]));
    return messages.filter((held) => {
      const { message, heldAt } = held;
      if (message.kind !== 'call' || message.silent) return this.#port.now() < heldAt + GOSSIP_MS;
      if (this.#port.isPending(peer, message.id)) return true;
      // Keep `hand` calls even after they time out, because they carry the group updates that the peer missed.
      if (message.service === INTERNAL_RPC.service) return message.method === 'hand';
      return message.note !== undefined && lastUpdates.get(updateSubjectOf(message)) === held;
    });
  }

  #sweepSoon(): void {
    if (this.#isSweepDue) return;
    this.#isSweepDue = true;
    this.#port.setTimer(SWEEP_MS, () => {
      this.#isSweepDue = false;
      for (const [peer, backlog] of this.#backlogs) {
        const kept = this.#stillOfUse(peer, backlog.messages);
        backlog.roomBytes += bytesOf(backlog.messages) - bytesOf(kept);
        backlog.messages = kept;
      }
      if (this.size > 0) this.#sweepSoon();
    });
  }
}

function bytesOf(messages: readonly HeldMessage[]): number {
  return messages.reduce((sum, { bytes }) => sum + bytes, 0);
}

function updateSubjectOf(message: ServiceMessage): string | undefined {
  return message.kind === 'call' && message.note !== undefined
    ? subjectOf({ ...message.note, service: message.service })
    : undefined;
}
