/** Diagnoses why a search hit its limit. Finds the node with the most local states, and its most varied field. */
import { itemAt } from '../../../core/item-at.ts';
import { isRecord, type Json } from '../../../core/json.ts';
import { count, formatInteger, joinWords } from '../../../core/wording.ts';
import type { Growth } from '../../../experiment/explore.ts';
import { unescapeTimerName } from '../../../user-code/clients.ts';
import type { NodeLocalState, LocalStateSpace } from './nodes.ts';

/** If no node has this many local states, we attribute the size of the search to interleavings. */
const FEW_STATES = 30;

/** The maximum number of snapshots to compare. A sample is faster and is enough to find the growing field. */
const COMPARED_MAX = 50_000;

export function growthOf(nodes: LocalStateSpace): Growth | undefined {
  const byNode: NodeLocalState[][] = [];
  for (let number = 0; number < nodes.size; number++) {
    const local = nodes.get(number);
    if (local.life === 'alive') (byNode[local.node] ??= []).push(local);
  }
  const [locals] = byNode.toSorted((a, b) => b.length - a.length);
  if (locals === undefined) return undefined;
  const node = nodes.nameOf(itemAt(locals, 0).node);
  const growth = (field: string | undefined, text: string): Growth => ({
    node,
    localStates: locals.length,
    ...(field !== undefined && { field }),
    text: `${node} has ${count(locals.length, 'local state')}${text}`,
  });
  if (locals.length < FEW_STATES)
    return growth(
      undefined,
      ', and no other node has more. The state space is large because messages and faults can interleave in many ways. Use fewer nodes, requests, or faults.',
    );
  const snapshots = [...new Set(locals.map(({ state }) => state))];
  const memories = new Set(locals.map(({ memory }) => memory)).size;
  if (new Set(locals.map(({ timers }) => timers.key)).size > memories) {
    const names = new Set(
      locals.flatMap(({ timers }) =>
        timers.timers.map(({ name }) => `"${unescapeTimerName(name)}"`),
      ),
    );
    return growth(
      undefined,
      `, mostly because its timers (${joinWords([...names].slice(0, 5))}) can overlap in many ways. Give the timers more similar durations.`,
    );
  }
  if (memories > 2 * snapshots.length)
    return growth(
      undefined,
      ', mostly because of variables outside node.state. If any of those variables is a counter or a list, limit how far it can grow.',
    );
  const states = snapshots
    .slice(0, COMPARED_MAX)
    .map((number) => nodes.snapshots.get(number).recorded.state);
  const { path, values } = mostVaried('state', states);
  return growth(
    path,
    `, and ${path} takes ${formatInteger(values)} different values. If that field can grow forever, put a limit on it.`,
  );
}

/** Finds the field with the most distinct values. Descends into a subfield that accounts for most of those values. */
function mostVaried(
  path: string,
  all: readonly (Json | undefined)[],
): { readonly path: string; readonly values: number } {
  const values = new Set(all.map((value) => JSON.stringify(value))).size;
  const records = all.filter((value) => isRecord(value));
  const keys = new Set(records.flatMap((record) => Object.keys(record)));
  // An object with this many keys is probably a map, so report the object as a whole.
  if (keys.size > FEW_STATES) return { path, values };
  const valuesOf = (key: string) => records.map((record) => record[key]);
  const [top] = [...keys]
    .map((key) => mostVaried(`${path}.${key}`, valuesOf(key)))
    .toSorted((a, b) => b.values - a.values);
  return top !== undefined && (path === 'state' || 2 * top.values > values)
    ? top
    : { path, values };
}
