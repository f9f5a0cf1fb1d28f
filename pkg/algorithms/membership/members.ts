/**
 * All members that this node knows of, including itself. Dead members and members that left are kept for a
 * limited time. Memory: at most `MEMBERS_MAX` records.
 */
import { invariant } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { murmur3, type Random } from '../../core/random.ts';
import type { MemberStatus } from './message.ts';
import { isLiving } from './claims.ts';

/** At this size no new members are accepted. */
export const MEMBERS_MAX = 16_384;

export interface Member extends MemberStatus {
  /** When the member entered this state, by this node's clock, corrected by the age that peers reported. */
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
    invariant(own, 'the member table lacks the node itself');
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

  /** Live members that have sent a message to this node, so that a connection to them probably exists. */
  get contacts(): ReadonlySet<NodeId> {
    return this.#contacts;
  }

  get isFull(): boolean {
    return this.#records.size >= MEMBERS_MAX;
  }

  /**
   * A 32-bit checksum over live members and their incarnations, equal for nodes with equal views. Suspects count
   * as alive, so that a suspicion that still spreads makes no difference. Dead members do not count, as each
   * node forgets them at its own time.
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

  /** Whether this node knows the member as alive and not suspected. */
  isAlive(id: NodeId): boolean {
    return this.#records.get(id)?.state === 'alive';
  }

  /**
   * Chooses up to `count` other members at random, contacts first. Others would need a new connection, and when
   * all nodes look for help at once, making connections would keep them busy. Suspects come last.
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
  // Ids are ASCII.
  const bytes = Array.from(text, (character) => character.charCodeAt(0));
  return murmur3(bytes, 0);
}
