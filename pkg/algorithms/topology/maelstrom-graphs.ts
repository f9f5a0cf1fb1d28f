/**
 * The graphs used in the Gossip Glomers challenges. They're all undirected and list neighbors in the same order as
 * Maelstrom. Source: Maelstrom, `workload/broadcast.clj`.
 */
import { indicesBelow, type Graph } from './graph.ts';

/** Every node is connected to every other node. */
export function completeGraph(n: number): Graph {
  return indicesBelow(n).map((i) => indicesBelow(n).filter((j) => j !== i));
}

/** Node i is connected to nodes i - 1 and i + 1. */
export function line(n: number): Graph {
  return indicesBelow(n).map((i) => [i - 1, i + 1].filter((j) => j >= 0 && j < n));
}

/** A square grid of side ceil(sqrt n), filled row by row. Neighbors are ordered down, up, right, left. */
export function grid(n: number): Graph {
  const side = Math.ceil(Math.sqrt(n));
  return indicesBelow(n).map((i) => {
    const column = i % side;
    const beside = [column + 1 < side ? i + 1 : -1, column > 0 ? i - 1 : -1];
    return [i + side, i - side, ...beside].filter((j) => j >= 0 && j < n);
  });
}

/** A tree in which node i has children b i + 1 .. b i + b. Each node lists its parent first, then its children. */
export function tree(n: number, branching: number): Graph {
  return indicesBelow(n).map((i) => {
    const parent = i === 0 ? [] : [Math.floor((i - 1) / branching)];
    const children = Array.from({ length: branching }, (_, k) => branching * i + 1 + k);
    return [...parent, ...children.filter((j) => j < n)];
  });
}
