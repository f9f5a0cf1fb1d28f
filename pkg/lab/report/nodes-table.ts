/** Builds the table of a run's nodes, which says what each one started with, what happened to it, and how it ended. */
import { ProcessHistory } from '../../checkers/process-history.ts';
import { RunHistory } from '../../checkers/run-history.ts';
import type { NodeId } from '../../core/ids.ts';
import { type UnknownRecord, propertiesOf } from '../../core/json.ts';
import { count, ellipsize, capitalize, formatInteger, shortList } from '../../core/wording.ts';
import type { Result } from '../../experiment/experiment.ts';
import { roundPageMs } from '../../experiment/view/time-axis.ts';
import type { TableFigure } from '../../report/page.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { getOrInsert } from '../../core/maps.ts';
import { verdictOfCheck } from '../../checkers/check.ts';
import { LIVENESS } from '../../experiment/failed-run.ts';
import type { LargeScaleResult } from '../../kinds/gossip/result-format.ts';

/** A longer table would push the figures off the screen. */
const ROWS_MAX = 12;
const [CELL_CHARS_MAX, NAMES_MAX] = [60, 20];

const TROUBLES: Readonly<Record<string, string>> = {
  pause: 'paused',
  burn: 'overloaded',
  partition: 'cut off',
};
const UNDECIDED = "didn't decide";

type Cell = string | number | null;

export function nodesTable(
  result: Result,
  ids: readonly NodeId[],
  records: readonly TraceRecord[],
): TableFigure | undefined {
  if ('crowd' in result && result.crowd !== undefined) return crashesTable(result.crowd);
  if (ids.length === 0) return undefined;
  const history = new RunHistory(ids.map((id) => new ProcessHistory(id)));
  const [rounds, rumors] = [new Map<NodeId, number>(), new Map<NodeId, Set<unknown>>()];
  for (const record of records) {
    history.observe(record);
    const { kind, node, round, id } = record;
    if (kind === 'publish' || kind === 'deliver')
      getOrInsert(rumors, node, () => new Set()).add(id);
    if (kind === 'round' && typeof round === 'number') rounds.set(node, round);
  }
  const listed: readonly UnknownRecord[] = 'nodes' in result ? result.nodes.map(propertiesOf) : [];
  const entries = new Map(listed.map((entry) => [entry['id'], entry]));
  const faults = Map.groupBy(result.faults, ({ node }) => node);
  const deaths = Map.groupBy(history.timeline.deaths, ({ id }) => id);
  const troubles = new Map<NodeId, Set<string>>();
  for (const { kind, nodes } of history.timeline.disturbances)
    for (const id of kind in TROUBLES ? nodes : [])
      getOrInsert(troubles, id, () => new Set()).add(TROUBLES[kind] ?? '');
  const isWaiting = ['fail', 'unknown'].includes(verdictOfCheck(result.checks, LIVENESS) ?? '');
  const mustDecide = isWaiting && !records.some(({ kind }) => kind === 'request');
  const hasRumors = 'rumors' in result && result.rumors.length > 0;
  const all = [...history.nodes.values()].map((node) => {
    const [entry = {}, own = []] = [entries.get(node.id), faults.get(node.id)];
    const isLiar = own.some(({ kind }) => kind === 'liar');
    const crashMs = node.crash?.at ?? deaths.get(node.id)?.at(-1)?.from;
    const round = own.find((it) => it.round !== undefined)?.round ?? rounds.get(node.id);
    const isUndecided =
      mustDecide &&
      entry['decision'] === null &&
      entry['decided'] !== true &&
      !isLiar &&
      !node.dead;
    const fates = fatesOf(node, isLiar, [
      ...(troubles.get(node.id) ?? []),
      ...(isUndecided ? [UNDECIDED] : []),
    ]);
    const cells: Record<string, Cell> = {
      Node: node.id,
      Input: cellOf(entry['input']),
      'Offset (ms)': cellOf(entry['offsetMs']),
      Fate: fates.join(', ') || 'correct',
      'Crash time (ms)': crashMs === undefined ? null : roundPageMs(crashMs),
      'Crash round': node.hasCrashed ? (round ?? null) : null,
      'Messages sent': node.uncounted ? null : (node.counts.at(-1)?.sent ?? null),
      'Rumors known': hasRumors ? (rumors.get(node.id)?.size ?? 0) : null,
      Estimate: cellOf(entry['average']),
      Decision: isLiar
        ? null
        : (cellOf(entry['decision']) ?? (entry['decided'] === true ? 'null' : null)),
    };
    return { id: node.id, cells, fates };
  });
  const columns = Object.keys(all[0]?.cells ?? {}).filter((name) =>
    all.some(({ cells }) => cells[name] !== null),
  );
  const rowOf = ({ cells }: (typeof all)[number]): readonly Cell[] =>
    columns.map((name) => cells[name] ?? null);
  const isCut = all.length > ROWS_MAX;
  const byFate = Map.groupBy(
    all.flatMap(({ id, fates }) => fates.map((fate) => ({ id, fate }))),
    ({ fate }) => fate,
  );
  // The rarest fates come first, so that each gets a row.
  const rarity = ({ fates }: (typeof all)[number]): number =>
    Math.min(all.length + 1, ...fates.map((fate) => byFate.get(fate)?.length ?? 0));
  const shown = isCut ? all.toSorted((a, b) => rarity(a) - rarity(b)) : all;
  return {
    kind: 'table',
    title: 'Nodes',
    caption: [
      ...(isCut ? [...byFate] : []).map(
        ([fate, some]) =>
          `${capitalize(fate)}: ${shortList(
            some.map(({ id }) => id),
            NAMES_MAX,
          )}.`,
      ),
      all.some(
        ({ cells }) =>
          cells['Crash time (ms)'] !== null && String(cells['Fate']).includes('restarted'),
      ) && "The crash time is that of a node's last crash.",
      history.nodes.values().some(({ uncounted }) => uncounted) &&
        "A process that's killed can't report how many messages it sent.",
      isCut &&
        `Showing ${ROWS_MAX} of ${count(all.length, 'node')}, with any unusual ones first. The CSV file has them all.`,
    ]
      .filter(Boolean)
      .join(' '),
    columns,
    rows: shown.slice(0, ROWS_MAX).map((node) => rowOf(node).map(abridged)),
    data: { name: 'nodes', columns, rows: all.map(rowOf) },
  };
}

/** A large-scale simulation records only the nodes that crashed. */
function crashesTable({ nodes, crashes = [] }: LargeScaleResult): TableFigure | undefined {
  const rows = crashes.flatMap(({ atMs, ids }) =>
    ids.map((id) => [id, 'crashed', roundPageMs(atMs)]),
  );
  const columns = ['Node', 'Fate', 'Crash time (ms)'];
  const rest =
    rows.length > ROWS_MAX
      ? ` Showing ${ROWS_MAX} of ${formatInteger(rows.length)}. The CSV file has them all.`
      : '';
  if (rows.length === 0) return undefined;
  return {
    kind: 'table',
    title: 'Crashed nodes',
    caption: `${formatInteger(rows.length)} of ${count(nodes, 'node')} crashed.${rest}`,
    columns,
    rows: rows.slice(0, ROWS_MAX),
    data: { name: 'crashed nodes', columns, rows },
  };
}

function fatesOf(
  { hasCrashed, restarts, joinedMs }: ProcessHistory,
  isLiar: boolean,
  troubles: readonly string[],
): readonly string[] {
  if (joinedMs === null) return ['never joined'];
  const events = [
    isLiar && 'Byzantine',
    joinedMs !== undefined && 'joined late',
    ...troubles,
    restarts > 0 && (restarts === 1 ? 'restarted' : `restarted ${restarts} times`),
    hasCrashed && 'crashed',
  ];
  return events.filter((event) => event !== false);
}

/** Rounds the coordinates in a list of numbers, so that more of them fit. */
function roundedPoint(text: string): string {
  return /^\[[-+\d.e,]+\]$/.test(text)
    ? text.replaceAll(/\d\.\d{7,}/g, (x) => `${Number(Number(x).toPrecision(6))}`)
    : text;
}

/** Drops the digits that are only rounding error, and the end of a long value. */
function abridged(cell: Cell): Cell {
  if (typeof cell === 'string') return ellipsize(roundedPoint(cell), CELL_CHARS_MAX);
  return cell === null || Number.isInteger(cell) ? cell : Number(cell.toPrecision(13));
}

function cellOf(value: unknown): Cell {
  if (value === undefined || value === null) return null;
  return typeof value === 'number' || typeof value === 'string' ? value : JSON.stringify(value);
}
