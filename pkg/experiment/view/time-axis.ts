/** The time axis of a run's figures: when the run ended, and the bands that show its faults. */
import type { NodeId } from '../../core/ids.ts';
import type { Band } from '../../report/page.ts';
import { bandText } from './fault-text.ts';
import type { Timeline } from '../../trace/timeline.ts';
import { getOrInsert } from '../../core/maps.ts';

/** A band with the indices of the nodes that it covers. */
export type NodeBand = Band & { readonly nodes: readonly number[] };

/** When the run ended, in ms since the start; always above 0. */
export function endMsOf(timeline: Timeline): number {
  return Math.max(1, roundPageMs(timeline.endMs));
}

/** One band for each fault that was in effect, and for each death until the node restarted. */
export function bandsOf(
  timeline: Timeline,
  indices: ReadonlyMap<NodeId, number>,
): readonly NodeBand[] {
  const end = endMsOf(timeline);
  const bands = new Map<string, Omit<Band, 'text'> & { readonly ids: NodeId[] }>();
  for (const { kind, nodes, from: begin, to } of timeline.disturbances) {
    // Bands belong to nodes, not edges, and the nodes at a cut edge lose some of their messages.
    const role = kind === 'cut' ? 'loss' : kind;
    const [from, until] = [Math.min(end, roundPageMs(begin)), Math.min(end, roundPageMs(to))];
    // Nodes that are paused or overloaded together share a band.
    const key = role === 'pause' || role === 'burn' ? `${role} ${from} ${until}` : `${bands.size}`;
    getOrInsert(bands, key, () => ({ from, until, role, ids: [] })).ids.push(...nodes);
  }
  return [...bands.values()].map(({ ids, ...band }) => ({
    ...band,
    text: bandText(band.role, ids),
    nodes: ids.flatMap((id) => indices.get(id) ?? []),
  }));
}

/** Rounds a time in ms to the precision that pages show. */
export function roundPageMs(ms: number): number {
  return Math.round(ms * 100) / 100;
}

export function indicesById(ids: readonly NodeId[]): ReadonlyMap<NodeId, number> {
  return new Map(ids.map((id, index) => [id, index]));
}
