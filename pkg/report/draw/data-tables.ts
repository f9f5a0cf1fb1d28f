/** Presents a figure's data as tables, for screen readers and for anyone who needs the exact numbers. */
import { escape } from '../markup.ts';
import type {
  LinesFigure,
  MessagesFigure,
  SpansFigure,
  TableFigure,
  TreesFigure,
  Figure,
} from '../page.ts';
import { axisTitle } from './axes.ts';
import type { MessageViewport } from './message-layout.ts';

export type DataTable = Pick<TableFigure, 'columns' | 'rows'> & { readonly name: string };

/** With more series than this, the table has one row per point instead of one column per series. */
const SERIES_COLUMNS_MAX = 40;

/** Longer tables are truncated, because they're slow to open and hard to read. */
const ROWS_MAX = 500;

/** @param view For a message diagram, restricts the tables of events and messages to this time range. */
export function dataTablesOf(figure: Figure, view?: MessageViewport): readonly DataTable[] {
  switch (figure.kind) {
    case 'lines':
      return [
        ...(figure.panels?.map(({ name, series }) => ({
          ...seriesTable({ ...figure, series }),
          name,
        })) ?? [seriesTable(figure)]),
        ...markTables(figure),
      ];
    case 'messages':
      return [trafficTable(figure), ...eventTables(figure, view), messageTable(figure, view)];
    case 'sequence': {
      const rows = figure.steps.map(({ when, event, changes, effects }) => [
        when,
        event,
        changes.join('; '),
        effects.join('; '),
      ]);
      return [{ name: 'Steps', columns: ['When', 'Event', 'Changes', 'Effects'], rows }];
    }
    case 'trees':
      return [treeTable(figure)];
    case 'graph': {
      const { nodes, states, edges } = figure;
      const rows = nodes.map(({ id, state }, node) => [
        id,
        states[state]?.text ?? '',
        edges
          .flatMap(([a, b]) => (a === node ? [b] : b === node ? [a] : []))
          .map((other) => nodes[other]?.id)
          .join(', '),
      ]);
      return [{ name: 'Nodes', columns: ['Node', 'Final state', 'Neighbors'], rows }];
    }
    case 'spans':
      return [spanTable(figure)];
    case 'table':
      return [{ name: figure.title, columns: figure.columns, rows: figure.rows }];
  }
}

/** Renders a table as HTML. Numbers keep all their digits, so that different values never look the same. */
export function tableHtml({ name, columns, rows }: DataTable): string {
  const classes = columns.map((_, i) =>
    rows.every((row) => typeof row[i] !== 'string') ? ' class="number"' : '',
  );
  const more = rows.length - ROWS_MAX;
  return [
    `<table>${name === '' ? '' : `<caption>${escape(name)}</caption>`}<thead><tr>`,
    ...columns.map((column, i) => `<th scope="col"${classes[i] ?? ''}>${escape(column)}</th>`),
    '</tr></thead><tbody>',
    ...rows
      .slice(0, ROWS_MAX)
      .map(
        (row) =>
          `<tr>${row.map((v, i) => `<td${classes[i] ?? ''}>${escape(String(v ?? ''))}</td>`).join('')}</tr>`,
      ),
    '</tbody></table>',
    more > 0
      ? `<p>${more.toLocaleString('en')} more ${more === 1 ? "row isn't" : "rows aren't"} shown.</p>`
      : '',
  ].join('');
}

function seriesTable({ title, x, y, series }: LinesFigure): DataTable {
  const xs = [...new Set(series.flatMap(({ points }) => points.map(([at]) => at)))];
  const points = series.reduce((sum, one) => sum + one.points.length, 0);
  // Use one row per point if there are many curves, or if their x values differ so much that most cells would be empty.
  if (series.length > SERIES_COLUMNS_MAX || xs.length * series.length > 3 * points) {
    return {
      name: title,
      columns: ['Series', axisTitle(x), axisTitle(y)],
      rows: series.flatMap(({ name, points: own }) =>
        own.map(([at, value]) => [name, at, value] as const),
      ),
    };
  }
  const values = series.map((one) => new Map(one.points));
  return {
    name: title,
    columns: [axisTitle(x), ...series.map(({ name }) => name)],
    rows: xs
      .toSorted((a, b) => a - b)
      .map((at) => [at, ...values.map((own) => own.get(at) ?? null)]),
  };
}

function markTables({ marks: all = [], x, y }: LinesFigure): readonly DataTable[] {
  if (all.length === 0) return [];
  const rows = all.map((mark) => [mark.x, mark.y, mark.text]);
  return [{ name: 'Markers', columns: [axisTitle(x), axisTitle(y), 'Description'], rows }];
}

function trafficTable({ nodes, messages: all }: MessagesFigure): DataTable {
  const counts = nodes.map(() => ({ sent: 0, received: 0, lost: 0 }));
  for (const [i, from] of all.from.entries()) {
    const sender = counts[from];
    const receiver = counts[all.to[i] ?? -1];
    const arrived = all.fate[i] === 'received';
    if (sender !== undefined) {
      sender.sent += 1;
      if (!arrived) sender.lost += 1;
    }
    if (receiver !== undefined && arrived) receiver.received += 1;
  }
  return {
    name: 'Messages per node',
    columns: ['Node', 'Sent', 'Received', 'Sent but not delivered'],
    rows: counts.map(({ sent, received, lost }, i) => [nodes[i]?.id ?? '', sent, received, lost]),
  };
}

function eventTables(
  { nodes, events: all }: MessagesFigure,
  view?: MessageViewport,
): readonly DataTable[] {
  const rows = all
    .filter(({ atMs }) => isInView(atMs, view))
    .map(({ atMs, node, text }) => [atMs, nodes[node]?.id ?? '', text]);
  return rows.length === 0
    ? []
    : [{ name: 'Events', columns: ['Time (ms)', 'Node', 'Event'], rows }];
}

function isInView(atMs: number, view: MessageViewport | undefined): boolean {
  return view === undefined || (atMs >= view.fromMs && atMs <= view.untilMs);
}

function messageTable({ nodes, messages: all }: MessagesFigure, view?: MessageViewport): DataTable {
  return {
    name: view === undefined ? 'Messages' : 'Messages in view',
    columns: ['Sent (ms)', 'From', 'To', 'Message', 'Received (ms)', 'Status'],
    rows: all.sentMs.flatMap((sent, i) =>
      isInView(sent, view)
        ? [
            [
              sent,
              nodes[all.from[i] ?? 0]?.id ?? '',
              nodes[all.to[i] ?? 0]?.id ?? '',
              all.texts[all.text[i] ?? 0] ?? '',
              all.receivedMs[i] ?? null,
              all.fate[i] ?? '',
            ],
          ]
        : [],
    ),
  };
}

function treeTable({ title, nodes, trees: all }: TreesFigure): DataTable {
  const nameOf = (node: number): string => nodes[node] ?? '';
  return {
    name: title,
    columns: ['Rumor', 'Node', 'Received from', 'Elapsed (ms)'],
    rows: all.flatMap(({ name, root, edges }) => [
      [name, nameOf(root), null, 0],
      ...edges.map(([node, from, afterMs]) => [name, nameOf(node), nameOf(from), afterMs]),
    ]),
  };
}

function spanTable({ title, groups }: SpansFigure): DataTable {
  return {
    name: title,
    columns: ['Node', 'State', 'Observer', 'Start (ms)', 'End (ms)'],
    rows: groups.flatMap((group) => [
      ...group.bands.map(({ from, until, text }) => [
        group.name,
        text,
        'ground truth',
        from,
        until,
      ]),
      ...group.rows.flatMap((row) =>
        row.spans.map(({ state, fromMs, untilMs }) => {
          return [group.name, state, row.name, fromMs, untilMs];
        }),
      ),
    ]),
  };
}
