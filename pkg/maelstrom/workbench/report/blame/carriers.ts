/**
 * Finds the message fields from which nodes learn broadcast values. Values are small integers, so a counter or a term in
 * an unrelated message often equals one.
 */
import { getOrInsert } from '../../../../core/maps.ts';
import { involvesClient } from '../../../message.ts';
import { jsonKeyOf, jsonListOf, type ValueKey } from '../../checkers/values.ts';
import { partsOfBody, type BlameContext } from './evidence.ts';

/**
 * A field is a carrier if a node once returned a value that it had received only in that field.
 * @returns no fields if a node learned a value that no recorded message contains, because then values also travel in a
 *   form that we can't see.
 */
export function carrierFields({ history, journal }: BlameContext): ReadonlySet<string> {
  // For each node, when each value first appeared in a read. A value that a client gave it wasn't learned from a peer.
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
