/** Builds and sends messages. Each message has a header, this node's status, and updates about other members. */
import type { NodeId } from '../../core/ids.ts';
import type { Member } from './members.ts';
import {
  SYNC_UPDATES_MAX,
  type MessageHeader,
  type MemberStatus,
  type MemberUpdate,
} from './message.ts';
import { transmitLimit } from './news-queue.ts';
import type { MembershipContext } from './context.ts';

export class MessageComposer {
  readonly #parts: MembershipContext;

  constructor(parts: MembershipContext) {
    this.#parts = parts;
  }

  /**
   * Sends a message. If the receiver isn't marked alive, that claim goes first so that the receiver can refute it right
   * away (Lifeguard's buddy system). Corrections to the receiver's view come next, followed by queued updates.
   * @param corrections The members for which the receiver has stale information.
   */
  send(to: NodeId, header: MessageHeader, corrections: readonly NodeId[] = []): void {
    const { members, news, settings } = this.#parts;
    const state = members.get(to)?.state;
    const first = state === undefined || state === 'alive' ? [] : [to];
    const limit = transmitLimit(settings.retransmit, members.living.size + 1);
    const fresh = news.take(settings.updatesMax, limit);
    this.#sendWithUpdates(to, header, [
      ...first,
      ...corrections.slice(0, settings.updatesMax),
      ...fresh,
    ]);
  }

  /** Sends `to` the current claims about the members in `about`, without piggybacking any queued updates. */
  sendUpdates(to: NodeId, about: readonly NodeId[]): void {
    const { updatesMax } = this.#parts.settings;
    const others = about.filter((id) => id !== to);
    for (let i = 0; i < others.length; i += updatesMax) {
      this.#sendWithUpdates(to, { kind: 'news' }, others.slice(i, i + updatesMax));
    }
  }

  /** Sends this node's full view. If it doesn't fit in one message, each call sends a different random subset. */
  sendView(to: NodeId, kind: 'sync' | 'sync-reply'): void {
    const { members, random } = this.#parts;
    const { ids } = members;
    const fits = ids.length <= SYNC_UPDATES_MAX;
    const about = fits ? ids : random.shuffle(ids).slice(0, SYNC_UPDATES_MAX);
    this.#sendWithUpdates(to, { kind }, about);
  }

  #sendWithUpdates(to: NodeId, header: MessageHeader, about: readonly NodeId[]): void {
    const { effects, members } = this.#parts;
    const updates: MemberUpdate[] = [];
    for (const id of new Set(about)) {
      const member = members.get(id);
      if (member !== undefined && id !== members.self) updates.push(this.#updateOf(id, member));
    }
    // V8 is several times slower if an object starts with a spread and then gains fields.
    effects.send(to, { me: statusOf(members.own), updates, ...header });
  }

  #updateOf(id: NodeId, member: Member): MemberUpdate {
    const { effects, suspicions } = this.#parts;
    const gone = member.state === 'dead' || member.state === 'left';
    const by = member.state === 'suspect' ? (suspicions.get(id)?.accusers ?? []) : [];
    const ageMs = gone ? Math.max(0, effects.now - member.since) : 0;
    const { state, incarnation, info } = member;
    return { id, state, incarnation, info, ageMs, by };
  }
}

function statusOf({ state, incarnation, info }: Member): MemberStatus {
  return { state, incarnation, info };
}
