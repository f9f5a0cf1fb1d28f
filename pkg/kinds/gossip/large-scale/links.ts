/** The network links in a large-scale simulation. They count messages and apply message loss and cuts. */
import type { EdgeCuts } from '../../../algorithms/gossip/edge-cuts.ts';
import type { Random } from '../../../core/random.ts';

export class LargeScaleLinks {
  /** The number of messages dropped by `network.loss`. */
  lost = 0;
  /** The number of messages dropped by cut links. */
  cut = 0;
  /** The number of messages that idle nodes sent. These are counted as received without being simulated. */
  skipped = 0;
  /** The message count for each kind. We use a list because it's faster than a map for so few kinds. */
  readonly sent: { readonly kind: string; count: number }[] = [];
  readonly #loss: number;
  readonly #cuts: EdgeCuts;
  readonly #random: Random;

  constructor(loss: number, cuts: EdgeCuts, random: Random) {
    this.#loss = loss;
    this.#cuts = cuts;
    this.#random = random;
  }

  /** Counts a message and returns whether it's dropped. */
  drops(from: number, to: number, kind: string): boolean {
    this.#count(kind, 1);
    if (this.#drawsLoss()) return true;
    if (!this.#cuts.isCut(from, to)) return false;
    this.cut += 1;
    return true;
  }

  /** Counts rumor messages that we don't simulate because they can't have any effect. */
  skipRumors(messages: number): void {
    if (messages === 0) return;
    this.#count('rumor', messages);
    const before = this.lost;
    if (this.#loss > 0) for (let i = 0; i < messages; i++) this.#drawsLoss();
    this.skipped += messages - (this.lost - before);
  }

  #drawsLoss(): boolean {
    if (this.#loss === 0 || !this.#random.chance(this.#loss)) return false;
    this.lost += 1;
    return true;
  }

  #count(kind: string, messages: number): void {
    let at = 0;
    while (at < this.sent.length && this.sent[at]?.kind !== kind) at += 1;
    (this.sent[at] ??= { kind, count: 0 }).count += messages;
  }
}
