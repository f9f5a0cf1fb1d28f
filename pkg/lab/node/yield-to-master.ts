/**
 * Lowers the priority of nodes when many share few processors. Otherwise the master is scheduled
 * after all of them, and its stop command comes many rounds late. A small number of nodes keeps
 * its priority: they would yield to every other program too, and miss the deadlines of timed
 * rounds.
 */
import { availableParallelism, getPriority, setPriority } from 'node:os';

/** With more nodes than this per processor, the nodes lower their priority. */
const NODES_PER_PROCESSOR_MAX = 8;

/** How much the nodes' nice value then exceeds the master's, and the highest nice value. */
const NICE_INCREMENT = 5;
const NICE_MAX = 19;

/** The nice value for a node, given that of the master. */
export function niceness(master: number, nodes: number, processors: number): number {
  return nodes > NODES_PER_PROCESSOR_MAX * processors
    ? Math.min(master + NICE_INCREMENT, NICE_MAX)
    : master;
}

/** Gives the master priority. This process has inherited the master's nice value. */
export function yieldToMaster(nodes: number): void {
  const master = getPriority();
  const nice = niceness(master, nodes, availableParallelism());
  if (nice === master) return;
  try {
    setPriority(nice);
  } catch {
    // Where the system does not allow it, the run only takes longer.
  }
}
