/** Finds strongly connected components (R. Tarjan, 1972). The search is iterative, because graphs can be deep. */

const DONE = -1;
const PAUSE_EVERY = 10_000;

/**
 * Yields each component after all the components that it leads to, in O(size + edges) time. It also yields undefined
 * periodically, so the caller can pause.
 * @param size The nodes are numbered from 0 to size - 1. Any other target has no edges.
 * @param successor Returns the target of a node's edge, or undefined if the node has no more edges.
 */
export function* strongComponents(
  size: number,
  successor: (node: number, edge: number) => number | undefined,
): Generator<number[] | undefined> {
  /** The 1-based position at which the search discovered each node, or `DONE` once its component is complete. */
  const order = new Int32Array(size);
  const lowest = new Int32Array(size);
  const nextEdge = new Int32Array(size);
  const [path, open]: [number[], number[]] = [[], []];
  let found = 0;
  const enter = (node: number): void => {
    order[node] = lowest[node] = ++found;
    path.push(node);
    open.push(node);
  };
  for (let root = 0; root < size; root++) {
    if (order[root] === 0) enter(root);
    for (let node = path.at(-1); node !== undefined; node = path.at(-1)) {
      const edge = nextEdge[node] ?? 0;
      const to = successor(node, edge);
      if (to === undefined) {
        path.pop();
        if (lowest[node] !== order[node]) continue;
        const component = open.splice(open.lastIndexOf(node));
        for (const member of component) order[member] = DONE;
        yield component;
      } else if (order[to] === 0) {
        // Leave `nextEdge` unchanged, so that we revisit this edge afterward.
        enter(to);
        if (found % PAUSE_EVERY === 0) yield undefined;
      } else {
        if ((order[to] ?? DONE) !== DONE)
          lowest[node] = Math.min(lowest[node] ?? 0, lowest[to] ?? 0);
        nextEdge[node] = edge + 1;
      }
    }
  }
}

/** Returns all of the components at once, in the same order. */
export function componentsOf(
  size: number,
  successors: (node: number) => Iterable<number>,
): readonly (readonly number[])[] {
  const lists = Array.from({ length: size }, (_, node) => [...successors(node)]);
  const all = [...strongComponents(size, (node, edge) => lists[node]?.[edge])];
  return all.filter((component) => component !== undefined);
}

/** Returns the components that contain cycles. The graph must not have self-loops. */
export function cyclicComponents(
  ...graph: Parameters<typeof componentsOf>
): readonly (readonly number[])[] {
  return componentsOf(...graph).filter(({ length }) => length > 1);
}
