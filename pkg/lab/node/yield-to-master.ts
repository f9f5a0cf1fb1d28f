/**
 * Lowers the priority of nodes when many of them share a few CPUs. Otherwise, the master is scheduled after all of the
 * nodes, and its stop command arrives many rounds late. Nodes in small clusters keep their priority, because a lower
 * priority would also make them yield to every other program and miss the deadlines of timed rounds.
 */
import { availableParallelism, getPriority, setPriority } from 'node:os';

/** Nodes lower their priority when there are more than this many per CPU. */
const NODES_PER_PROCESSOR_MAX = 8;

/** A node's nice value is the master's plus `NICE_INCREMENT`, up to `NICE_MAX`. */
const NICE_INCREMENT = 5;
const NICE_MAX = 19;

/** Returns the nice value for a node, given the master's. */
export function niceness(master: number, nodes: number, processors: number): number {
  return nodes > NODES_PER_PROCESSOR_MAX * processors
    ? Math.min(master + NICE_INCREMENT, NICE_MAX)
    : master;
}

/** Gives the master priority over this process, which inherited the master's nice value. */
export function yieldToMaster(nodes: number): void {
  const master = getPriority();
  const nice = niceness(master, nodes, availableParallelism());
  if (nice === master) return;
  try {
    setPriority(nice);
  } catch {
    // Ignore the error, because running at the same priority only makes the run take longer.
  }
}
