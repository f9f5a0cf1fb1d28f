/** What a liar knows of the values of the correct nodes. */
import type { NodeId } from '../core/ids.ts';
import type { Claim, Numbers } from './lens.ts';

export class Knowledge<V> {
  readonly #correct: ReadonlySet<NodeId>;
  readonly #numbers: Numbers<V>;
  /** The latest claim of each correct node. */
  readonly #latest = new Map<NodeId, Claim<V>>();
  /** The last step in which each correct node has sent anything. */
  readonly #steps = new Map<NodeId, number>();
  /** Nodes that sent nothing in a completed step. The liar does not wait for them until they send again. */
  readonly #missing = new Set<NodeId>();

  /** On a graph: the inputs of the correct nodes that the liar doesn't hear. It never learns their later values. */
  readonly unheard: ReadonlyMap<NodeId, V>;

  /** @param correct The nodes that follow the protocol, and that the liar hears. Liars know each other. */
  constructor(
    correct: readonly NodeId[],
    numbers: Numbers<V>,
    unheard: ReadonlyMap<NodeId, V> = new Map(),
  ) {
    this.unheard = unheard;
    for (const [id, value] of unheard) this.#latest.set(id, { round: 0, value });
    this.#correct = new Set(correct);
    this.#numbers = numbers;
  }

  /**
   * Notes a message that the liar has received.
   * @param step The step of the protocol to which the message belongs.
   */
  observe(from: NodeId, step: number, claim: Claim<V> | undefined): void {
    if (!this.#correct.has(from)) return;
    this.#missing.delete(from);
    this.#steps.set(from, Math.max(step, this.#steps.get(from) ?? -1));
    if (claim === undefined) return;
    if (claim.round > 0) for (const id of this.unheard.keys()) this.#latest.delete(id);
    const known = this.#latest.get(from);
    if (known === undefined || known.round <= claim.round) this.#latest.set(from, claim);
  }

  /** The smallest and the largest of the latest values; undefined until a value has been received. */
  get range(): { readonly min: V; readonly max: V } | undefined {
    const { compare } = this.#numbers;
    let range: { readonly min: V; readonly max: V } | undefined;
    for (const { value } of this.#latest.values()) {
      range = {
        min: range === undefined || compare(value, range.min) < 0 ? value : range.min,
        max: range === undefined || compare(value, range.max) > 0 ? value : range.max,
      };
    }
    return range;
  }

  /** The latest values, smallest first. */
  get sortedValues(): readonly V[] {
    const { compare } = this.#numbers;
    return [...this.#latest.values()].map(({ value }) => value).toSorted(compare);
  }

  latestValueOf(id: NodeId): V | undefined {
    return this.#latest.get(id)?.value ?? this.unheard.get(id);
  }

  /** Whether all correct nodes that are not missing have sent a message of this step or a later one. */
  isComplete(step: number): boolean {
    for (const id of this.#correct) {
      if (!this.#missing.has(id) && this.#isBehind(id, step)) return false;
    }
    return true;
  }

  /** Ends a step: nodes that sent nothing in it are missing, like crashed ones, and have no value. */
  markMissing(step: number): void {
    for (const id of this.#correct) {
      if (!this.#isBehind(id, step)) continue;
      this.#missing.add(id);
      this.#latest.delete(id);
    }
  }

  #isBehind(id: NodeId, step: number): boolean {
    return (this.#steps.get(id) ?? -1) < step;
  }
}
