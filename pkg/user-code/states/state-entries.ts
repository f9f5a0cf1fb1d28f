/** What `StateRecorder` remembers about each object of a state, and how it tells which objects may have changed. */
import type { Json } from '../../core/json.ts';
import type { RecordedState, StatePath, StateType } from './recorded-state.ts';

/** One array item or object field, with the value that it had when it was last recorded. */
export interface Slot {
  readonly key: string | number;
  readonly value: unknown;
  readonly entry: ObjectEntry | undefined;
  recorded: RecordedState;
}

/** A value that we track by identity: any object, or a function or symbol that has no top-level name. */
export interface ObjectEntry {
  value: WeakKey;
  /** Whether the value can change only by a write that's reported to `forget`. */
  readonly isTracked: boolean;
  readonly shape: 'object' | 'array' | 'set' | 'map' | 'date' | 'opaque';
  /** The part of the value's type that doesn't depend on its contents. */
  readonly type: StateType | undefined;
  readonly slots: Slot[];
  /** A collection's items as they were last recorded. We can compare a flat list much faster than the slots. */
  readonly items: unknown[];
  /** A Map's keys and values in turn, which are much faster to compare than its scattered pairs. */
  mapParts: unknown[] | undefined;
  /** The JSON of the leading items that are plain data. */
  readonly plain: Json[];
  hiddenKeys: readonly (string | symbol)[];
  recorded: RecordedState | undefined;
  /** The number of the last traversal that reached this value. If one traversal reaches it twice, it's aliased. */
  walk: number;
  parent: ObjectEntry | undefined;
  key: string | number;
  /** The value's place in its parent's slots. */
  index: number;
  /** Whether we have to look inside the value again. */
  isStale: boolean;
  /** The number of leading slots that hold no alias and nothing stale. */
  fresh: number;
  /** The number of levels below those slots, or more. */
  height: number;
  /** True while we're visiting this value's children. Reaching the value again during that time indicates a cycle. */
  isOpen: boolean;
  home: Home | undefined;
}

/** An entry's place in a flattened state, and its record there. We keep it so that unchanged parts stay shared. */
export interface Home {
  readonly entry: ObjectEntry;
  walk: number;
  /** The slot that holds the value itself. Any others hold `alias`. */
  slot?: Slot | undefined;
  path: StatePath;
  parentPath?: StatePath | undefined;
  alias?: RecordedState | undefined;
  /** The slots and keys that `recorded` was built from. */
  readonly slots: Slot[];
  hiddenKeys?: ObjectEntry['hiddenKeys'];
  recorded: RecordedState;
}

export function extendFresh(parent: ObjectEntry, { entry, recorded }: Slot): void {
  if (entry !== undefined) {
    if (entry.isStale || entry.recorded !== recorded) return;
    parent.height = Math.max(parent.height, entry.height + 1);
  }
  parent.fresh += 1;
}

/** Returns the value that has an entry in one of its fresh slots. */
export function freshParentOf(entry: ObjectEntry): ObjectEntry | undefined {
  const { parent, index } = entry;
  const isFresh = parent !== undefined && index < parent.fresh;
  return isFresh && parent.slots[index]?.entry === entry ? parent : undefined;
}

export function markParentsStale(entry: ObjectEntry): void {
  for (let at = entry, parent; (parent = freshParentOf(at)) !== undefined; at = parent) {
    parent.fresh = at.index;
    parent.isStale = true;
  }
}

export function pathOf(entry: ObjectEntry): StatePath {
  const keys = [];
  for (let at = entry; at.parent !== undefined; at = at.parent) keys.push(at.key);
  return keys.toReversed();
}

/** @returns whether anything was removed. */
export function cutTo(list: unknown[], length: number): boolean {
  if (list.length <= length) return false;
  list.length = length;
  return true;
}
