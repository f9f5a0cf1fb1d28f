/**
 * A depth-first traversal nests a whole chain under its newest block, even if a list has all the blocks. In that case,
 * we record each object at its shortest path instead.
 */
import { itemAt } from '../../core/item-at.ts';
import type { RecordedState, StatePath } from './recorded-state.ts';
import { referenceTo } from './references.ts';
import { type ObjectEntry, type Home, type Slot, cutTo } from './state-entries.ts';

/** The depth-first traversal that has just updated the entries. */
interface Traversal {
  readonly walk: number;
  readonly isReached: (entry: ObjectEntry) => boolean;
  readonly assemble: (entry: ObjectEntry) => RecordedState;
}

/** Stands for an alias that `flattenState` will fill in. */
export const UNPLACED: RecordedState = { state: null, types: { is: 'alias' } };

export function flattenState(root: ObjectEntry, traversal: Traversal): RecordedState {
  const { walk, isReached, assemble } = traversal;
  const homes = [settle(walk, root, undefined, undefined)];
  for (const home of homes)
    for (const slot of home.entry.slots) {
      const { entry } = slot;
      if (entry !== undefined && entry.home?.walk !== walk && isReached(entry))
        homes.push(settle(walk, entry, home, slot));
    }
  for (const home of homes.toReversed()) {
    const { entry, slots } = home;
    let hasChanged = cutTo(slots, entry.slots.length) || home.hiddenKeys !== entry.hiddenKeys;
    for (const [i, slot] of entry.slots.entries()) {
      const target = slot.entry?.home?.walk === walk ? slot.entry.home : undefined;
      const recorded =
        target === undefined
          ? slot.recorded
          : target.slot === slot
            ? target.recorded
            : (target.alias ??= aliasTo(target.path));
      if (slots[i]?.key === slot.key && slots[i].recorded === recorded) continue;
      slots[i] = { ...slot, recorded };
      hasChanged = true;
    }
    home.hiddenKeys = entry.hiddenKeys;
    if (hasChanged) home.recorded = assemble({ ...entry, plain: [], slots });
  }
  return itemAt(homes, 0).recorded;
}

function settle(
  walk: number,
  entry: ObjectEntry,
  parent: Home | undefined,
  slot: Slot | undefined,
): Home {
  const home = (entry.home ??= { entry, walk: 0, path: [], slots: [], recorded: UNPLACED });
  if (home.parentPath !== parent?.path || home.slot?.key !== slot?.key) {
    home.path = parent === undefined || slot === undefined ? [] : [...parent.path, slot.key];
    home.parentPath = parent?.path;
    home.alias = undefined;
  }
  home.slot = slot;
  home.walk = walk;
  return home;
}

function aliasTo(path: StatePath): RecordedState {
  return { state: referenceTo(path), types: { is: 'alias', path } };
}
