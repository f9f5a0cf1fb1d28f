/**
 * Decides whether to accept a peer and which link it gets. A returning process resumes its existing link, and a process
 * that replaces an earlier one gets a new link.
 */
import { LabError } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import { getOrInsert, setBounded } from '../core/maps.ts';
import {
  ExplainedRefusal,
  randomToken,
  type AuthenticatedPeer,
  type LinkPosition,
} from './handshake.ts';
import { Link } from './link.ts';
import type { MeshOptions } from './mesh-options.ts';
import type { LinkTable } from './link-table.ts';

/** All of a process's session tokens start alike, so a peer can tell a link that was reset from a restart. */
function processPartOf(session: string): string {
  return session.slice(0, session.length / 2);
}

/** Rejects a process that has already been rejected for the same reason, so it doesn't deserve another warning. */
export class RepeatedRefusal extends ExplainedRefusal {}

const DUPLICATES_MAX = 1000;

export class Sessions {
  successors: MeshOptions['successors'];
  readonly #table: LinkTable;
  readonly #limitsOf: MeshOptions['limitsOf'];
  readonly #onReplaced: (id: NodeId, isSameProcess: boolean) => void;
  readonly #defaultSession = randomToken();
  /** Our new session token for each removed and re-added peer. It overrides `#defaultSession` to reset the link. */
  readonly #renewedSessions = new Map<NodeId, string>();
  /** Removed peers that another process will replace. */
  readonly #awaitingSuccessor = new Set<NodeId>();
  /** The ID that each rejected duplicate process asked for. */
  readonly #duplicates = new Map<string, NodeId>();

  /** @param onReplaced Called when a new process replaces a peer. */
  constructor(
    table: LinkTable,
    { successors, limitsOf }: Pick<MeshOptions, 'successors' | 'limitsOf'>,
    onReplaced: (id: NodeId, isSameProcess: boolean) => void,
  ) {
    this.#table = table;
    this.successors = successors;
    this.#limitsOf = limitsOf;
    this.#onReplaced = onReplaced;
  }

  /** Returns the link to a peer, creating it if necessary. */
  ensureLink(id: NodeId): Link {
    return getOrInsert(this.#table.links, id, () => {
      const own = this.#limitsOf?.(id);
      return new Link(id, this.#table, own && { ...this.#table.limits, ...own });
    });
  }

  /** Allows a removed peer to reconnect. The peer will see this process as a new one. */
  readmit(id: NodeId): void {
    this.#awaitingSuccessor.delete(id);
    if (this.#table.removed.delete(id))
      this.#renewedSessions.set(
        id,
        processPartOf(this.#defaultSession) + processPartOf(randomToken()),
      );
  }

  /**
   * Removes a peer and rejects its connections until `readmit` is called.
   * @param expectSuccessor Whether another process will replace the peer. If the replacement connects too early, it
   *   gets a transient rejection.
   */
  remove(id: NodeId, expectSuccessor: boolean): void {
    this.#table.removed.add(id);
    if (expectSuccessor) this.#awaitingSuccessor.add(id);
    this.#table.links.get(id)?.close();
    this.#table.links.delete(id);
    this.#table.progressed();
  }

  /** @throws {LabError} `ERR_NOT_YET` or `ERR_PEER_REMOVED` if the peer was removed. */
  demandAdmissible(id: NodeId): void {
    if (this.#awaitingSuccessor.has(id)) {
      throw new LabError('ERR_NOT_YET', `${id} connected before its restart was announced`);
    }
    if (!this.#table.removed.has(id)) return;
    throw new LabError('ERR_PEER_REMOVED', `${id} connected after it was removed`);
  }

  /** Returns the session token that this process uses with a peer. */
  sessionWith(id: NodeId): string {
    return this.#renewedSessions.get(id) ?? this.#defaultSession;
  }

  isOwnSession(session: string): boolean {
    return (
      session === this.#defaultSession || [...this.#renewedSessions.values()].includes(session)
    );
  }

  /** Returns the state of the link to a peer. The counts start at 0 if the peer has a new session. */
  positionOf(id: NodeId, session: string): LinkPosition {
    const link = this.#table.links.get(id);
    const { received, acked } =
      link?.acceptsSession(session) === true ? link : { received: 0, acked: 0 };
    return { session: this.sessionWith(id), received, acked };
  }

  /**
   * Returns the link for an authenticated process to resume. A replacement process gets a new link.
   * @throws {LabError} `ERR_DUPLICATE_ID`, or the link's error if it has failed.
   */
  linkToResume({ id, session }: AuthenticatedPeer): Link {
    const link = this.ensureLink(id);
    if (!link.acceptsSession(session) && this.successors === 'accept' && !link.connected) {
      link.close();
      this.#table.links.delete(id);
      this.#table.progressed();
      this.#onReplaced(id, processPartOf(session) === processPartOf(link.session ?? ''));
      return this.ensureLink(id);
    }
    if (link.error !== undefined) throw new LabError(link.error.code, link.error.message);
    if (link.acceptsSession(session)) return link;
    // Another process is using this ID, but its machine may have lost power. Probe the connection so that, if it's
    // dead, it closes and frees the ID before the new process redials.
    link.probe();
    link.isContested = true;
    const duplicate = processPartOf(session);
    const Refusal = this.#duplicates.has(duplicate) ? RepeatedRefusal : ExplainedRefusal;
    setBounded(this.#duplicates, duplicate, id, DUPLICATES_MAX);
    const state = link.connected ? 'is connected' : 'was last connected';
    throw new Refusal(
      'ERR_DUPLICATE_ID',
      `Two processes are using the ID ${id}. The first one ${state} from ${link.remote}. ` +
        'Unless its machine has just rebooted, stop one of them or give it a different ID.',
    );
  }
}
