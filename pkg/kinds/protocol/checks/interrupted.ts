/**
 * Decides whether a violation counts when a crash interrupted a handler.
 *
 * Checks see a crashed node's state at the crash point, where an update can be half done. For example, a node has sent
 * its lock to the next node, but hasn't cleared its own flag yet. The order of those two lines makes no difference to
 * the other nodes, so a violation doesn't count if it disappears when interrupted handlers finish their assignments.
 */
import { names } from '../../../core/wording.ts';
import type { NodeSnapshot } from './node-record.ts';

export interface ViolationExcuse {
  readonly verdict: 'pass' | 'unknown';
  readonly text: string;
}

/** Up to this many interrupted handlers, we try every subset of them. With more, we try each one and all together. */
const SUBSETS_UP_TO = 8;

/**
 * @param nodes Nodes for which a check has just failed.
 * @returns undefined if the violation counts.
 */
export function crashExcuseFor(
  nodes: readonly NodeSnapshot[],
  holdsFor: (nodes: readonly NodeSnapshot[]) => boolean,
): ViolationExcuse | undefined {
  const others = nodes.flatMap((node) => {
    const { finished, before } = typeof node.state === 'string' ? {} : node.state;
    const recorded = finished ?? before;
    return recorded === undefined
      ? []
      : { ...node, state: { recorded }, isExact: before === undefined };
  });
  const changed = subsetsOf(others).find((subset) =>
    holdsFor(nodes.map((node) => subset.find(({ id }) => id === node.id) ?? node)),
  );
  // An invariant that remembers earlier calls may hold only because we've called it again.
  if (changed === undefined || holdsFor(nodes)) return undefined;
  return changed.every(({ isExact }) => isExact)
    ? {
        verdict: 'pass',
        text: "A violation wasn't counted, because it disappears if a handler that a crash interrupted finishes its assignments.",
      }
    : {
        verdict: 'unknown',
        text: `The result depends on the state of ${names(changed.map(({ id }) => id))} at the crash point. To report it, add "states" to your program's responses, or update murmuration.py.`,
      };
}

/** Calls a user's function. If it throws on a half-updated state, calls it again with the finished states. */
export function callDespiteCrashes<T>(
  nodes: readonly NodeSnapshot[],
  call: (nodes: readonly NodeSnapshot[]) => T,
): T {
  try {
    return call(nodes);
  } catch (error) {
    const whole = nodes.map((node) =>
      typeof node.state === 'string' || node.state.finished === undefined
        ? node
        : { ...node, state: { recorded: node.state.finished } },
    );
    if (whole.every((node, i) => node === nodes[i])) throw error;
    return call(whole);
  }
}

function subsetsOf<T>(items: readonly T[]): readonly (readonly T[])[] {
  if (items.length > SUBSETS_UP_TO) return [items, ...items.map((item) => [item])];
  return Array.from({ length: 2 ** items.length - 1 }, (_, i) =>
    items.filter((_item, bit) => ((i + 1) >> bit) & 1),
  );
}
