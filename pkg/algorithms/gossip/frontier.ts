/**
 * Detects when a rumor has died out, meaning that the nodes still spreading it can't reach any live, uninformed node.
 * Without this check, a run with an unreachable node would never end.
 */

interface FrontierOptions {
  /** Returns the nodes that can get the rumor from `node`, by push or pull. Undefined means all nodes. */
  readonly audienceOf: (node: number) => readonly number[] | undefined;
  /** Whether a node is still spreading the rumor. */
  readonly isSpreading: (node: number) => boolean;
  /** Whether a node is alive and hasn't received the rumor. */
  readonly isUninformed: (node: number) => boolean;
  /** Whether any live node is still uninformed. */
  readonly hasUninformed: () => boolean;
}

export class RumorFrontier {
  readonly #options: FrontierOptions;
  /** The informed nodes that might still be able to reach an uninformed node. */
  readonly #nodes: number[] = [];

  constructor(options: FrontierOptions) {
    this.#options = options;
  }

  add(nodes: Iterable<number>): void {
    for (const node of nodes) this.#nodes.push(node);
  }

  /** Whether the rumor has died out. Permanently drops nodes that can't spread it, so a run costs O(edges) in total. */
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
