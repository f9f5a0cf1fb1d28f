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

/** We blame the order of a field's entries if each of its contents occurs in this many orders on average. */
const ORDERS_MIN = 1.5;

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
  const digests = new Set(locals.map(({ memory }) => memory.split(' ', 1)[0]));
  if (digests.size > 2 * snapshots.length)
    return growth(
      undefined,
      ', mostly because of variables outside node.state. If any of those variables is a counter or a list, limit how far it can grow.',
    );
  const states = snapshots
    .slice(0, COMPARED_MAX)
    .map((number) => nodes.snapshots.get(number).recorded.state);
  const { path, values } = mostVaried('state', states);
  const unordered = countIgnoringOrder(values);
  const advice =
    values.length >= ORDERS_MIN * unordered
      ? `, but only ${formatInteger(unordered)} if you ignore the order of its entries. If that order doesn't matter, keep one slot per node: start with votes = ids.map(() => null), and set votes[node.ids.indexOf(from)].`
      : '. If that field can grow forever, put a limit on it.';
  return growth(
    path,
    `, and ${path} takes ${formatInteger(values.length)} different values${advice}`,
  );
}

type FieldValue = Json | undefined;

/** Arrays count as unordered only if they grow and have no gaps, because otherwise they already have slots. */
function countIgnoringOrder(values: readonly FieldValue[]): number {
  const grows = new Set(values.flatMap(arrayLengthsIn)).size > 2;
  const keyOf = (value: unknown): string => {
    if (typeof value !== 'object' || value === null) return JSON.stringify(value);
    const isBag = grows && Array.isArray(value) && !value.includes(null);
    const entries = Object.entries(value).map(
      ([key, item]) => `${isBag ? '' : key}:${keyOf(item)}`,
    );
    return `{${entries.toSorted().join()}}`;
  };
  return new Set(values.map(keyOf)).size;
}

function arrayLengthsIn(value: unknown): readonly number[] {
  if (Array.isArray(value)) return [value.length, ...value.flatMap(arrayLengthsIn)];
  return isRecord(value) ? Object.values(value).flatMap(arrayLengthsIn) : [];
}

/** Finds the field with the most distinct values. Descends into a subfield that accounts for most of those values. */
function mostVaried(
  path: string,
  all: readonly FieldValue[],
): { readonly path: string; readonly values: readonly FieldValue[] } {
  const values = [...new Map(all.map((value) => [JSON.stringify(value), value])).values()];
  const records = all.filter((value) => isRecord(value));
  const keys = new Set(records.flatMap((record) => Object.keys(record)));
  // An object with this many keys is probably a map, so report the object as a whole.
  if (keys.size > FEW_STATES) return { path, values };
  const valuesOf = (key: string) => records.map((record) => record[key]);
  const [top] = [...keys]
    .map((key) => mostVaried(`${path}.${key}`, valuesOf(key)))
    .toSorted((a, b) => b.values.length - a.values.length);
  return top !== undefined && (path === 'state' || 2 * top.values.length > values.length)
    ? top
    : { path, values };
}
