/**
 * Finds the message fields that carry broadcast values between nodes. Searching every field would give false matches,
 * because the values are small integers that often equal a counter or term number in an unrelated message.
 */
import { getOrInsert } from '../../../../core/maps.ts';
import { involvesClient } from '../../../message.ts';
import { jsonKeyOf, jsonListOf, type ValueKey } from '../../checkers/values.ts';
import { partsOfBody, type BlameContext } from './evidence.ts';

/**
 * Returns the message fields that carry broadcast values. A field counts if a node's read returned a value that had
 * arrived only in that field. Returns an empty set if a node learned a value that isn't in any recorded message,
 * because the nodes must then also be sending values in a form that we can't recognize.
 */
export function carrierFields({ history, journal }: BlameContext): ReadonlySet<string> {
  // Record when each value first appeared in a read on each node. Skip values that the node got from a client.
  const learned = new Map<string, Map<ValueKey, { time: number; fields: Set<string> }>>();
  const adds = history.filter(({ type, f }) => type === 'invoke' && f !== 'read');
  const origins = new Map(adds.map(({ value, node }) => [jsonKeyOf(value), node]));
  for (const { type, f, node = '?', value, time } of history) {
    if (type !== 'ok' || f !== 'read') continue;
    const values = getOrInsert(learned, node, () => new Map());
    for (const key of jsonListOf(value).map(jsonKeyOf))
      if (!values.has(key) && (origins.get(key) ?? node) !== node)
        values.set(key, { time, fields: new Set() });
  }
  for (const { kind, time, message } of journal) {
    if (kind !== 'recv' || involvesClient(message)) continue;
    for (const [field, key] of partsOfBody(message.body)) {
      const value = learned.get(message.dest)?.get(key);
      if (value !== undefined && time <= value.time) value.fields.add(field);
    }
  }
  const sources = [...learned.values()].flatMap((values) => [...values.values()]);
  if (sources.some(({ fields }) => fields.size === 0)) return new Set();
  return new Set(sources.flatMap(({ fields }) => (fields.size === 1 ? [...fields] : [])));
}
