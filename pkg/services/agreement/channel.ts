/**
 * Reliably exchanges the algorithm's messages (called bodies) with one other member of an agreement.
 *
 * A node drops messages for an agreement that its program hasn't started yet, so the sender keeps every body in case it
 * must be resent. The sender's first message sets `want`, which asks the peer for all of its bodies. The sender then
 * holds back new bodies until the peer responds. Bodies are numbered so that each one reaches the algorithm once and in
 * order. Repeating the `want` request recovers any lost bodies.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Coordinates, InstanceEntry } from './message.ts';
import type { Participant } from './peers.ts';

export class MemberChannel {
  readonly member: Participant;
  /** The member's ID within the algorithm: n1, n2, and so on. */
  readonly id: NodeId;
  decision: Coordinates | undefined;
  /** The member's fingerprint, if it differs from this node's. */
  otherFingerprint: string | undefined;
  #bodies: unknown[] = [];
  #sent = 0;
  #received = 0;
  #hasAsked = false;
  #mustAsk = false;
  #mustTell = false;
  /** The epoch of the first process to contact us as this member. A restarted one has no state, so we ignore it. */
  #epoch: number | undefined;

  constructor(member: Participant, id: NodeId) {
    this.member = member;
    this.id = id;
  }

  get wasHeard(): boolean {
    return this.#epoch !== undefined;
  }

  /** Whether `takeEntry` has anything to send. */
  get isDue(): boolean {
    return this.#mustTell || this.#mustSend;
  }

  send(body: unknown): void {
    this.#bodies.push(body);
  }

  askAgain(): void {
    this.#mustAsk = this.#hasAsked;
  }

  tellDecision(): void {
    this.#mustTell = true;
  }

  /** Discards the stored bodies once the member no longer needs them. */
  dropBodies(): void {
    this.#bodies = [];
    this.#sent = 0;
  }

  /** Returns the bodies that we haven't seen before. If earlier ones are missing, returns none until they're resent. */
  receive(epoch: number, { at, bodies, want }: InstanceEntry): readonly unknown[] {
    this.#epoch ??= epoch;
    if (this.#epoch !== epoch) return [];
    if (want !== undefined) this.#sent = Math.min(want, this.#bodies.length);
    const fresh = at > this.#received ? [] : bodies.slice(this.#received - at);
    this.#received += fresh.length;
    return fresh;
  }

  takeEntry(key: string, decision: Coordinates | undefined): InstanceEntry {
    const [at, sends] = [this.#sent, this.#mustSend];
    const asks = this.#mustAsk || (sends && !this.#hasAsked);
    const entry = {
      key,
      at,
      bodies: sends ? this.#bodies.slice(at) : [],
      want: asks ? this.#received : undefined,
      decision: this.#mustTell ? decision : undefined,
    };
    if (sends) this.#sent = this.#bodies.length;
    this.#hasAsked ||= asks;
    this.#mustAsk = false;
    this.#mustTell = false;
    return entry;
  }

  get #mustSend(): boolean {
    const hasNew = this.#sent < this.#bodies.length;
    return this.#mustAsk || (hasNew && (!this.#hasAsked || this.wasHeard));
  }
}
