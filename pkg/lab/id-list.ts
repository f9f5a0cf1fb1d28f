/** Formats node IDs for a message, shortening long lists. */
import { shortList } from '../core/wording.ts';
import type { NodeId } from '../core/ids.ts';

const SHOWN_MAX = 6;

export function idList(ids: readonly NodeId[]): string {
  return shortList(ids, SHOWN_MAX);
}
