/**
 * Decides which peers are accepted, and which link an authenticated process continues: its existing one,
 * none, or a new one if it replaces an earlier process.
 */
import { LabError } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import { getOrInsert } from '../core/maps.ts';
import {
  ExplainedRefusal,
  randomToken,
  type AuthenticatedPeer,
  type LinkPosition,
} from './handshake.ts';
import { Link } from './link.ts';
import type { MeshOptions } from './mesh-options.ts';
import type { LinkTable } from './link-table.ts';

export class Sessions {
  successors: MeshOptions['successors'];
  readonly #table: LinkTable;
  readonly #limitsOf: MeshOptions['limitsOf'];
  readonly #onReplaced: (id: NodeId) => void;
  readonly #defaultSession = randomToken();
  /** Replaces `#defaultSession` towards peers that were removed: links to them start over. */
  readonly #renewedSessions = new Map<NodeId, string>();
  /** Removed peers that another process will replace. */
  readonly #awaitingSuccessor = new Set<NodeId>();

  /** @param onReplaced Called when a new process replaces a peer. */
  constructor(
    table: LinkTable,
    { successors, limitsOf }: Pick<MeshOptions, 'successors' | 'limitsOf'>,
    onReplaced: (id: NodeId) => void,
  ) {
    this.#table = table;
    this.successors = successors;
    this.#limitsOf = limitsOf;
    this.#onReplaced = onReplaced;
  }

  /** The link to a peer, which is created if it does not exist. */
  ensureLink(id: NodeId): Link {
    return getOrInsert(this.#table.links, id, () => {
      const own = this.#limitsOf?.(id);
      return new Link(id, this.#table, own && { ...this.#table.limits, ...own });
    });
  }

  /** Allows a removed peer to come back. It then sees this process as a new one. */
  readmit(id: NodeId): void {
    this.#awaitingSuccessor.delete(id);
    if (this.#table.removed.delete(id)) this.#renewedSessions.set(id, randomToken());
  }

  /**
   * The peer is not accepted again, unless `readmit` is called.
   * @param expectSuccessor Another process will replace the peer. If that one connects too early, it gets a
   *   transient refusal.
   */
  remove(id: NodeId, expectSuccessor: boolean): void {
    this.#table.removed.add(id);
    if (expectSuccessor) this.#awaitingSuccessor.add(id);
    this.#table.links.get(id)?.close();
    this.#table.links.delete(id);
    this.#table.progressed();
  }

  /** @throws {LabError} `ERR_NOT_YET`, `ERR_PEER_REMOVED` for a peer that was removed. */
  demandAdmissible(id: NodeId): void {
    if (this.#awaitingSuccessor.has(id)) {
      throw new LabError('ERR_NOT_YET', `${id} connected before its restart was announced`);
    }
    if (!this.#table.removed.has(id)) return;
    throw new LabError('ERR_PEER_REMOVED', `${id} connected after it was removed`);
  }

  /** The session of this process towards a peer. */
  sessionWith(id: NodeId): string {
    return this.#renewedSessions.get(id) ?? this.#defaultSession;
  }

  isOwnSession(session: string): boolean {
    return (
      session === this.#defaultSession || [...this.#renewedSessions.values()].includes(session)
    );
  }

  /** The state of the link to a peer. A peer with a new session starts over. */
  positionOf(id: NodeId, session: string): LinkPosition {
    const link = this.#table.links.get(id);
    const { received, acked } =
      link?.acceptsSession(session) === true ? link : { received: 0, acked: 0 };
    return { session: this.sessionWith(id), received, acked };
  }

  /**
   * The link that an authenticated process continues. A process that replaces another one gets a new link.
   * @throws {LabError} `ERR_DUPLICATE_ID`, or why the link has failed.
   */
  linkToResume({ id, session }: AuthenticatedPeer): Link {
    const link = this.ensureLink(id);
    if (!link.acceptsSession(session) && this.successors === 'accept' && !link.connected) {
      link.close();
      this.#table.links.delete(id);
      this.#table.progressed();
      this.#onReplaced(id);
      return this.ensureLink(id);
    }
    if (link.error !== undefined) throw new LabError(link.error.code, link.error.message);
    if (link.acceptsSession(session)) return link;
    // The first process may have lost power. If so, the probe ends its connection before the next attempt.
    link.probe();
    const state = link.connected ? 'is connected' : 'was last connected';
    throw new ExplainedRefusal(
      'ERR_DUPLICATE_ID',
      `a second process calls itself ${id}; the first ${state} from ${link.remote}: ` +
        'end one of the two, or give it another id',
    );
  }
}
