/** Says which nodes heard which others last, in a run whose links have fixed delays, such as a worst case. */
import type { NodeId } from '../../../core/ids.ts';
import { getOrInsert } from '../../../core/maps.ts';
import { joinWords, shortList } from '../../../core/wording.ts';
import type { RunStep } from './run-steps.ts';

/** The times in a trace are rounded, so equal delays can differ by this much. */
const ROUNDING_MS = 0.0025;

const LISTED_MAX = 6;

/** Returns undefined if a link's delay varies, or if no node has slower links and faster ones. */
export function heardLastText(
  steps: readonly RunStep[],
  ids: readonly NodeId[],
): string | undefined {
  /** By receiver and sender. It's Infinity if no message arrived before the end. */
  const delays = new Map<string, Map<string, number>>();
  for (const { node, atMs, sends } of steps)
    for (const { to, arrivedMs } of sends) {
      if (arrivedMs === undefined) continue;
      const links = getOrInsert(delays, to, () => new Map());
      const [ms, known = Infinity] = [arrivedMs - atMs, links.get(node)];
      if (Math.max(ms, known) < Infinity && Math.abs(ms - known) > ROUNDING_MS) return undefined;
      links.set(node, Math.min(ms, known));
    }
  const hearers = new Map<string, NodeId[]>();
  for (const id of ids) {
    const links = delays.get(id) ?? new Map<string, number>();
    const slowestMs = Math.max(...links.values());
    const last = ids.filter((from) => (links.get(from) ?? -1) >= slowestMs - ROUNDING_MS);
    if (last.length > 0 && last.length < links.size)
      getOrInsert(hearers, listed(last), () => []).push(id);
  }
  const clauses = [...hearers].map(
    ([last, nodes]) => `${listed(nodes)} ${nodes.length === 1 ? 'hears' : 'hear'} ${last} last`,
  );
  return clauses.length === 0 ? undefined : clauses.join('; ');
}

function listed(ids: readonly NodeId[]): string {
  return ids.length > LISTED_MAX ? shortList(ids, LISTED_MAX) : joinWords(ids);
}
