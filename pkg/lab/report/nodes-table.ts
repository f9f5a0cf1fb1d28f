/** Builds the table of a run's nodes, which says what each one started with, what happened to it, and how it ended. */
import { ProcessHistory } from '../../checkers/process-history.ts';
import { RunHistory } from '../../checkers/run-history.ts';
import type { NodeId } from '../../core/ids.ts';
import { type UnknownRecord, propertiesOf } from '../../core/json.ts';
import { count, ellipsize } from '../../core/wording.ts';
import type { Result } from '../../experiment/experiment.ts';
import { roundPageMs } from '../../experiment/view/time-axis.ts';
import type { TableFigure } from '../../report/page.ts';
import type { TraceRecord } from '../../trace/record.ts';

/** A longer table would push the figures off the screen. */
const ROWS_MAX = 12;
const CELL_CHARS_MAX = 60;

type Cell = string | number | null;

/** Returns undefined for a large-scale simulation, which doesn't record its nodes. */
export function nodesTable(
  result: Result,
  ids: readonly NodeId[],
  records: readonly TraceRecord[],
): TableFigure | undefined {
  if (ids.length === 0 || ('crowd' in result && result.crowd !== undefined)) return undefined;
  const history = new RunHistory(ids.map((id) => new ProcessHistory(id)));
  const rounds = new Map<NodeId, number>();
  for (const record of records) {
    history.observe(record);
    const { kind, node, round } = record;
    if (kind === 'round' && typeof round === 'number') rounds.set(node, round);
  }
  const listed: readonly UnknownRecord[] = 'nodes' in result ? result.nodes.map(propertiesOf) : [];
  const entries = new Map(listed.map((entry) => [entry['id'], entry]));
  const faults = Map.groupBy(result.faults, ({ node }) => node);
  const deaths = Map.groupBy(history.timeline.deaths, ({ id }) => id);
  const paused = new Set(history.timeline.pauses.map(({ id }) => id));
  const hasRumors = 'rumors' in result && result.rumors.length > 0;
  const all = [...history.nodes.values()].map((node) => {
    const [entry = {}, own = []] = [entries.get(node.id), faults.get(node.id)];
    const isLiar = own.some(({ kind }) => kind === 'liar');
    const crashMs = node.crash?.at ?? deaths.get(node.id)?.at(-1)?.from;
    const round = own.find((it) => it.round !== undefined)?.round ?? rounds.get(node.id);
    const cells: Record<string, Cell> = {
      Node: node.id,
      Input: cellOf(entry['input']),
      'Offset (ms)': cellOf(entry['offsetMs']),
      Fate: fateOf(node, isLiar, paused.has(node.id)),
      'Crash time (ms)': crashMs === undefined ? null : roundPageMs(crashMs),
      'Crash round': node.hasCrashed ? (round ?? null) : null,
      'Messages sent': node.uncounted ? null : (node.counts.at(-1)?.sent ?? null),
      'Rumors known': hasRumors ? Number(entry['published']) + Number(entry['delivered']) : null,
      Estimate: cellOf(entry['average']),
      Decision: isLiar
        ? null
        : (cellOf(entry['decision']) ?? (entry['decided'] === true ? 'null' : null)),
    };
    return { cells, isFaulty: isLiar || crashMs !== undefined || paused.has(node.id) };
  });
  const columns = Object.keys(all[0]?.cells ?? {}).filter((name) =>
    all.some(({ cells }) => cells[name] !== null),
  );
  const rowOf = ({ cells }: (typeof all)[number]): readonly Cell[] =>
    columns.map((name) => cells[name] ?? null);
  const isCut = all.length > ROWS_MAX;
  const shown = isCut ? all.toSorted((a, b) => Number(b.isFaulty) - Number(a.isFaulty)) : all;
  return {
    kind: 'table',
    title: 'Nodes',
    caption: [
      all.some(
        ({ cells }) =>
          cells['Crash time (ms)'] !== null && String(cells['Fate']).includes('restarted'),
      ) && "The crash time is that of a node's last crash.",
      history.nodes.values().some(({ uncounted }) => uncounted) &&
        "A process that's killed can't report how many messages it sent.",
      isCut &&
        `Showing ${ROWS_MAX} of ${count(all.length, 'node')}, with any faulty ones first. The CSV file has them all.`,
    ]
      .filter(Boolean)
      .join(' '),
    columns,
    rows: shown
      .slice(0, ROWS_MAX)
      .map((node) =>
        rowOf(node).map((it) => (typeof it === 'string' ? ellipsize(it, CELL_CHARS_MAX) : it)),
      ),
    data: { name: 'nodes', columns, rows: all.map(rowOf) },
  };
}

function fateOf(
  { hasCrashed, restarts, joinedMs }: ProcessHistory,
  isLiar: boolean,
  wasPaused: boolean,
): string {
  if (joinedMs === null) return 'never joined';
  const events = [
    isLiar && 'Byzantine',
    joinedMs !== undefined && 'joined late',
    wasPaused && 'paused',
    restarts > 0 && (restarts === 1 ? 'restarted' : `restarted ${restarts} times`),
    hasCrashed && 'crashed',
  ];
  return events.filter(Boolean).join(', ') || 'correct';
}

function cellOf(value: unknown): Cell {
  if (value === undefined || value === null) return null;
  return typeof value === 'number' || typeof value === 'string' ? value : JSON.stringify(value);
}
