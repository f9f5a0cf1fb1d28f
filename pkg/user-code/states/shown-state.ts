/** Prepares a recorded state for display. Its JSON alone lists a Map's entries by position, and hides symbols. */
import { isArray, type Json, ownField } from '../../core/json.ts';
import type { RecordedState } from './recorded-state.ts';

export function shownState({ state, types }: RecordedState): Json {
  if (types?.is === 'symbol') return `Symbol(${types.description ?? types.name ?? ''})`;
  if (types === undefined || typeof state !== 'object' || state === null) return state;
  const parts = Object.entries(state).map(
    ([key, part]) =>
      [key, shownState({ state: part, types: ownField(types.parts ?? {}, key) })] as const,
  );
  if (!isArray(state)) return Object.fromEntries(parts);
  const items = parts.map(([, item]) => item);
  if (types.is !== 'Map') return items;
  const byKey: Record<string, Json> = Object.fromEntries(
    items
      .filter((item) => Array.isArray(item))
      .map(([key, value]) => [typeof key === 'string' ? key : JSON.stringify(key), value]),
  );
  // Keys such as 1 and "1" look the same.
  return Object.keys(byKey).length === items.length ? byKey : items;
}
