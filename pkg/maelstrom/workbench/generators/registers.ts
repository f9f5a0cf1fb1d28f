/**
 * Generates operations on independent registers. Each group of 2N threads has its own key. Half of the threads read,
 * and the other half write and compare-and-set. Source: Jepsen's `linearizable-register`.
 */
import type { Random } from '../../../core/random.ts';
import type { Generator, Invocation } from './generator.ts';

/** Values range from 0 to 4, so that a compare-and-set often finds the value it expects. */
const VALUES = 5;
/** A key is replaced after this many processes have used it, which keeps the linearizability check fast. */
const PROCESSES_PER_KEY = 20;

interface Group {
  key: number;
  readonly processes: Set<number>;
}

/** @param nodes The number of nodes, N. */
export function registerGenerator(nodes: number, random: Random): Generator {
  const groups: Group[] = [];
  let nextKey = 0;
  return {
    next: ({ index, process }) => {
      const number = Math.floor(index / (2 * nodes));
      const group = (groups[number] ??= { key: nextKey++, processes: new Set() });
      if (!group.processes.has(process) && group.processes.size === PROCESSES_PER_KEY) {
        group.key = nextKey++;
        group.processes.clear();
      }
      group.processes.add(process);
      const reads = index % (2 * nodes) < nodes;
      return reads ? { f: 'read', value: [group.key, null] } : drawUpdate(group.key, random);
    },
  };
}

/** Generates a write with probability 1/3, or a compare-and-set with probability 2/3. */
function drawUpdate(key: number, random: Random): Invocation {
  const value = random.integer(VALUES);
  if (random.integer(3) === 0) return { f: 'write', value: [key, value] };
  return { f: 'cas', value: [key, [value, random.integer(VALUES)]] };
}
