/**
 * The table of all known members, including this node. Members that are dead or have left are kept for a limited time.
 * The table holds at most `MEMBERS_MAX` records.
 */
import { invariant } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { murmur3, type Random } from '../../core/random.ts';
import type { MemberStatus } from './message.ts';
import { isLiving } from './claims.ts';

/** Once the table reaches this size, new members are ignored. */
export const MEMBERS_MAX = 16_384;

export interface Member extends MemberStatus {
  /** When the member entered this state, on this node's clock. A peer's report is backdated by its `ageMs`. */
  readonly since: number;
}

export class MemberTable {
  readonly self: NodeId;
  readonly #records = new Map<NodeId, Member>();
  readonly #living = new Set<NodeId>();
  readonly #gone = new Set<NodeId>();
  readonly #contacts = new Set<NodeId>();
  #checksum = 0;

  constructor(self: NodeId, own: Member) {
    this.self = self;
    this.put(self, own);
  }

  /** This node's own record. */
  get own(): Member {
    const own = this.#records.get(this.self);
    invariant(own, 'The member table has no entry for the local node');
    return own;
  }

  get ids(): readonly NodeId[] {
    return [...this.#records.keys()];
  }

  /** The other members that are alive, including suspects. */
  get living(): ReadonlySet<NodeId> {
    return this.#living;
  }

  /** The other members that are dead or have left. */
  get gone(): ReadonlySet<NodeId> {
    return this.#gone;
  }

  /** The live members that have sent this node a message, and so are probably already connected to it. */
  get contacts(): ReadonlySet<NodeId> {
    return this.#contacts;
  }

  get isFull(): boolean {
    return this.#records.size >= MEMBERS_MAX;
  }

  /**
   * A 32-bit checksum of the live members and their incarnations, so nodes with the same view get the same value.
   * Suspects count as alive, so a suspicion that is still spreading doesn't affect the checksum. Dead members are
   * excluded, because each node forgets them at a different time.
   */
  get checksum(): number {
    return this.#checksum >>> 0;
  }

  get(id: NodeId): Member | undefined {
    return this.#records.get(id);
  }

  put(id: NodeId, member: Member): void {
    const wasContact = this.#contacts.has(id);
    this.delete(id);
    this.#records.set(id, member);
    if (isLiving(member)) this.#checksum ^= hashOf(id, member.incarnation);
    if (id === this.self) return;
    if (isLiving(member)) {
      this.#living.add(id);
      if (wasContact) this.#contacts.add(id);
    } else {
      this.#gone.add(id);
    }
  }

  /** Records that a member has sent a message to this node. */
  markContact(id: NodeId): void {
    if (this.#living.has(id)) this.#contacts.add(id);
  }

  /** Whether this node considers the member alive and doesn't suspect it. */
  isAlive(id: NodeId): boolean {
    return this.#records.get(id)?.state === 'alive';
  }

  /**
   * Picks up to `count` other members at random, starting with `contacts` and using suspects last. We prefer contacts
   * because other members need a new connection, and opening many connections at once would overload the nodes.
   */
  sample(count: number, random: Random, except?: NodeId): readonly NodeId[] {
    const contacts = random.shuffle([...this.#contacts].filter((id) => this.isAlive(id)));
    const others = contacts.length > count ? [] : random.shuffle([...this.#living]);
    const all = new Set([...contacts, ...others.filter((id) => this.isAlive(id)), ...others]);
    if (except !== undefined) all.delete(except);
    return [...all].slice(0, count);
  }

  delete(id: NodeId): void {
    const member = this.#records.get(id);
    if (member === undefined) return;
    if (isLiving(member)) this.#checksum ^= hashOf(id, member.incarnation);
    this.#records.delete(id);
    this.#living.delete(id);
    this.#gone.delete(id);
    this.#contacts.delete(id);
  }
}

function hashOf(id: NodeId, incarnation: number): number {
  const text = `${id}:${incarnation}`;
  // IDs are ASCII, so each character is one byte.
  const bytes = Array.from(text, (character) => character.charCodeAt(0));
  return murmur3(bytes, 0);
}
