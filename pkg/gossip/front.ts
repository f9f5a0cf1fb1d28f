/**
 * Tells when a rumor has ended: no node that still spreads it can reach a living node that lacks it. Without this,
 * a run with one unreachable node would go on for ever.
 */

export interface FrontierOptions {
  /** The nodes that a node could tell the rumor, or that could ask it; undefined: all. */
  readonly audienceOf: (node: number) => readonly number[] | undefined;
  /** Whether a node still tells the rumor. */
  readonly tells: (node: number) => boolean;
  /** Whether a living node lacks it. */
  readonly lacks: (node: number) => boolean;
  /** Whether any does. */
  readonly isLacked: () => boolean;
}

export class Front {
  readonly #options: FrontierOptions;
  /** The nodes that may still tell the rumor to a node that lacks it. */
  readonly #nodes: number[] = [];

  constructor(options: FrontierOptions) {
    this.#options = options;
  }

  /** These know the rumor now. */
  add(nodes: Iterable<number>): void {
    for (const node of nodes) this.#nodes.push(node);
  }

  /** A node that has no audience left never gets one again, so this takes O(edges) in the whole run. */
  get isOver(): boolean {
    if (!this.#options.isLacked()) return true;
    for (let last = this.#nodes.at(-1); last !== undefined; last = this.#nodes.at(-1)) {
      if (this.#hasAudience(last)) return false;
      this.#nodes.pop();
    }
    return true;
  }

  #hasAudience(node: number): boolean {
    const { audienceOf, tells, lacks } = this.#options;
    return tells(node) && (audienceOf(node)?.some(lacks) ?? true);
  }
}
