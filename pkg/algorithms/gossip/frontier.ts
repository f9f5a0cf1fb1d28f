/**
 * Detects that a rumor has died out: no node that still spreads it can reach a live, uninformed node. Without
 * this, a run with one unreachable node would never end.
 */

interface FrontierOptions {
  /** The nodes to which `node` could push the rumor, or that could pull it from `node`; undefined: all. */
  readonly audienceOf: (node: number) => readonly number[] | undefined;
  /** Whether a node still spreads the rumor. */
  readonly isSpreading: (node: number) => boolean;
  /** Whether a node is alive and lacks the rumor. */
  readonly isUninformed: (node: number) => boolean;
  /** Whether any live node lacks the rumor. */
  readonly hasUninformed: () => boolean;
}

export class RumorFrontier {
  readonly #options: FrontierOptions;
  /** The informed nodes that may still have an uninformed node in their audience. */
  readonly #nodes: number[] = [];

  constructor(options: FrontierOptions) {
    this.#options = options;
  }

  /** Adds newly informed nodes. */
  add(nodes: Iterable<number>): void {
    for (const node of nodes) this.#nodes.push(node);
  }

  /** A node that has no audience left never regains one, so this takes O(edges) in the whole run. */
  get isOver(): boolean {
    if (!this.#options.hasUninformed()) return true;
    for (let last = this.#nodes.at(-1); last !== undefined; last = this.#nodes.at(-1)) {
      if (this.#hasAudience(last)) return false;
      this.#nodes.pop();
    }
    return true;
  }

  #hasAudience(node: number): boolean {
    if (!this.#options.isSpreading(node)) return false;
    return this.#options.audienceOf(node)?.some(this.#options.isUninformed) ?? true;
  }
}
