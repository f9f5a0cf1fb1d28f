/** Presents a figure's data as tables, for screen readers and for anyone who needs the exact numbers. */
import { escape } from '../markup.ts';
import type { Figure, MessagesFigure, NamedCells, SpansFigure, TreesFigure } from '../page.ts';
import { linesTables } from './lines-tables.ts';
import { messagesInView, type MessageViewport } from './message-layout.ts';

export interface DataTable extends NamedCells {
  /** Returns the table to save, if this one has only the reader's selection or a summary. */
  readonly whole?: () => NamedCells;
}

/** Longer tables are truncated, because they're slow to open and hard to read. */
const ROWS_MAX = 500;

/** @param view For a message diagram, restricts the tables of events and messages to what's in view. */
export function dataTablesOf(figure: Figure, view?: MessageViewport): readonly DataTable[] {
  const tables = tablesOf(figure, view);
  if (figure.isSample !== true) return tables;
  return tables.map(({ whole, ...table }) => ({
    ...asSample(table),
    ...(whole && { whole: () => asSample(whole()) }),
  }));
}

function asSample(table: NamedCells): NamedCells {
  return { ...table, name: `${table.name} (sample)` };
}

function tablesOf(figure: Figure, view?: MessageViewport): readonly DataTable[] {
  switch (figure.kind) {
    case 'lines':
      return linesTables(figure);
    case 'messages':
      return [trafficTable(figure), eventTable(figure, view), messageTable(figure, view)].filter(
        ({ rows, whole }) => rows.length > 0 || (whole?.().rows.length ?? 0) > 0,
      );
    case 'sequence': {
      const rows = figure.steps.map(({ when, event, changes, effects }) => [
        when,
        event,
        changes.join('; '),
        effects.join('; '),
      ]);
      return [
        { name: 'Summary of the steps', columns: ['When', 'Event', 'Changes', 'Effects'], rows },
      ];
    }
    case 'trees':
      return [
        {
          ...treeTable(figure, figure.trees.slice(figure.chosen, figure.chosen + 1)),
          whole: () => treeTable({ ...figure, title: 'Rumor deliveries' }, figure.trees),
        },
      ];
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
    case 'table': {
      const { title: name, columns, rows, data } = figure;
      return [{ name, columns, rows, ...(data && { whole: () => data }) }];
    }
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
      ? `<p>${more.toLocaleString('en')} more ${more === 1 ? "row isn't" : "rows aren't"} shown. The CSV file has the whole table.</p>`
      : '',
  ].join('');
}

function trafficTable({ nodes, messages: all, areInferred }: MessagesFigure): DataTable {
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
  const rows = counts.map(({ sent, received, lost }, i) => [
    nodes[i]?.id ?? '',
    sent,
    received,
    lost,
  ]);
  return areInferred === true
    ? {
        name: "Values used per node (messages weren't recorded)",
        columns: ['Node', 'Its values that others used', "Others' values that it used"],
        rows: rows.map((row) => row.slice(0, -1)),
      }
    : {
        name: "The diagram's messages per node",
        columns: ['Node', 'Sent', 'Received', 'Sent but not delivered'],
        rows: all.from.length === 0 ? [] : rows,
      };
}

/** Without a view, the table also has each event's whole value. */
function eventTable(figure: MessagesFigure, view?: MessageViewport): DataTable {
  const { fromMs = -Infinity, untilMs = Infinity, node: chosen } = view ?? {};
  const hasJson = view === undefined && figure.events.some(({ json }) => json !== undefined);
  const columns = ['Time (ms)', 'Node', 'Event', ...(hasJson ? ['Value'] : [])];
  return {
    name: view === undefined ? 'Events' : 'Events in view',
    columns,
    rows: figure.events
      .filter(({ atMs, node }) => atMs >= fromMs && atMs <= untilMs && node === (chosen ?? node))
      .map(({ atMs, node, text, json = null }) =>
        [atMs, figure.nodes[node]?.id ?? '', text, json].slice(0, columns.length),
      ),
    ...(view && { whole: () => eventTable(figure) }),
  };
}

/** Without a view, the table has the whole messages instead of their labels. */
function messageTable(figure: MessagesFigure, view?: MessageViewport): DataTable {
  const { nodes, messages: all, areInferred = false } = figure;
  const texts = (view === undefined ? all.bodies : undefined) ?? all.texts;
  const columns = areInferred
    ? ['Ready (ms)', 'From', 'To', 'Value', 'Used (ms)']
    : ['Sent (ms)', 'From', 'To', 'Message', 'Received (ms)', 'Status'];
  return {
    name: `${areInferred ? 'Values used' : 'Messages'}${view === undefined ? '' : ' in view'}`,
    columns,
    rows: (view === undefined ? [...all.sentMs.keys()] : messagesInView(figure, view)).map((i) =>
      [
        all.sentMs[i] ?? null,
        nodes[all.from[i] ?? 0]?.id ?? '',
        nodes[all.to[i] ?? 0]?.id ?? '',
        texts[all.text[i] ?? 0] ?? '',
        all.receivedMs[i] ?? null,
        all.fate[i] ?? '',
      ].slice(0, columns.length),
    ),
    ...(view && { whole: () => messageTable(figure) }),
  };
}

function treeTable({ title, nodes }: TreesFigure, trees: TreesFigure['trees']): DataTable {
  const nameOf = (node: number): string => nodes[node] ?? '';
  return {
    name: title,
    columns: ['Rumor', 'Node', 'Received from', 'Elapsed (ms)'],
    rows: trees.flatMap(({ name, root, edges }) => [
      [name, nameOf(root), null, 0],
      ...edges.map(([node, from, afterMs]) => [name, nameOf(node), nameOf(from), afterMs]),
    ]),
  };
}

function spanTable({ title, groups, rowName = 'Node' }: SpansFigure): DataTable {
  const hasObservers = groups.some(({ name }) => name !== '');
  const rows = groups.flatMap((group) => [
    ...group.bands.map(({ from, until, text }) => [group.name, 'ground truth', text, from, until]),
    ...group.rows.flatMap(({ name, bands = [], spans }) => [
      ...bands.map(({ from, until, text }) => [group.name, name, text, from, until]),
      ...spans.map(({ state, fromMs, untilMs, isOpen }) => [
        group.name,
        name,
        state,
        fromMs,
        isOpen === true ? null : untilMs,
      ]),
    ]),
  ]);
  return {
    name: title,
    columns: [
      ...(hasObservers ? ['Node', 'Observer'] : [rowName]),
      'State',
      'Start (ms)',
      'End (ms)',
    ],
    rows: hasObservers ? rows : rows.map((row) => row.slice(1)),
  };
}
