/** Displays a broadcast run: progress lines, a summary, and figures that show how stale the reads were. */
import { count, wasOrWere } from '../../core/wording.ts';
import { nodeCount } from '../../experiment/schema/nodes.ts';
import type { BroadcastConfig } from './schema.ts';
import { LineProgressView } from '../../experiment/view/line-progress.ts';
import { duration, formatShort } from '../../core/rounding.ts';
import type { BroadcastResult } from './result.ts';
import { objectOf } from '../../checkers/record-fields.ts';
import type { BroadcastPlan } from '../../maelstrom/glomers/load/plan.ts';
import type { Figure, LinesFigure, TableFigure } from '../../report/page.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { namesOrCount } from '../../experiment/view/fault-text.ts';
import { messagesFigure } from '../../experiment/view/messages-figure.ts';
import { sampledCaption, sampleOf } from '../../experiment/view/sample.ts';
import { bandsOf, indicesById, roundPageMs } from '../../experiment/view/time-axis.ts';
import { BroadcastHistory, type BroadcastNodeHistory } from './history.ts';
import {
  broadcastMeasures,
  type BroadcastMeasures,
  missingValues,
  unreadNodes,
} from './measures.ts';
import type { KindView } from '../../experiment/kind.ts';
import { titledLines } from '../outcome-text.ts';
import { verdictOfCheck } from '../../checkers/check.ts';

/** The approximate number of progress lines per run. */
const PROGRESS_LINES = 10;

/** The maximum number of reads to plot. Any more dots would blur together. */
const PLOTTED_READS_MAX = 2000;

export const broadcastView: KindView<'broadcast'> = {
  lines: broadcastProgress,
  picture: broadcastProgress,
  outcomeLines: broadcastOutcome,
  summary: broadcastSummary,
  figures: broadcastFigures,
};

export function broadcastProgress(config: BroadcastConfig, seed: number): LineProgressView {
  const { variant, rate, loadMs } = config.broadcast;
  const nodes = count(nodeCount(config), 'node');
  const step = Math.max(1, Math.ceil((rate * loadMs) / 1000 / PROGRESS_LINES));
  let answers = 0;
  return new LineProgressView({
    name: config.name,
    description: `${nodes}, ${count(rate, 'client request')} per second (${variant} broadcast, seed ${seed})`,
    describe: ({ kind }) => {
      if (kind !== 'operation') return undefined;
      answers += 1;
      return answers % step === 0 ? `Completed ${count(answers, 'request')}` : undefined;
    },
  });
}

/** Summarizes the outcome in one sentence. */
function broadcastSummary({ measures, checks }: BroadcastResult): string {
  const { broadcasts, lost, neverRead, stableLatencies } = measures;
  const values = count(broadcasts, 'value');
  if (verdictOfCheck(checks, 'nothing-lost') === 'pass') {
    return `${broadcasts === 1 ? 'The value' : `All ${values}`} reached every surviving node, and reads were stale for up to ${duration(stableLatencies['1'] ?? 0)}`;
  }
  if (checks.some(({ code }) => code === 'no-survivors')) return 'No nodes survived';
  if (broadcasts === 0) return 'No values were broadcast';
  if (lost + neverRead === 0) return `Couldn't confirm that every surviving node has all ${values}`;
  if (lost + neverRead === broadcasts) return 'No value reached every surviving node';
  return `${lost + neverRead} of ${values} didn't reach every surviving node`;
}

/** Describes Maelstrom's statistics as labeled lines. */
export function broadcastOutcome({ measures }: BroadcastResult, width: number): string[] {
  const { operations, broadcasts, messagesPerOp, lost, neverRead, stableLatencies } = measures;
  const quantiles = Object.entries(stableLatencies)
    .toSorted(([a], [b]) => Number(a) - Number(b))
    .map(([quantile, ms]) => {
      const labels: Record<string, string> = { '0': 'min', '0.5': 'median', '1': 'max' };
      return `${duration(ms)} (${labels[quantile] ?? `p${Math.round(100 * Number(quantile))}`})`;
    });
  const lines = [
    [
      'Load:',
      `Clients sent ${count(operations, 'request')}, including ${count(broadcasts, 'broadcast')}.`,
    ],
    ['Cost:', `Nodes sent ${formatShort(messagesPerOp, 4)} messages per request.`],
    [
      'Latency:',
      quantiles.length === 0
        ? 'No value reached all nodes.'
        : `After a broadcast, reads were stale for ${quantiles.join(', ')}.`,
    ],
    [
      'Lost:',
      `${count(lost, 'value')} reached only some nodes, and ${count(neverRead, 'value')} ${wasOrWere(neverRead)} never read.`,
    ],
  ] as const;
  return titledLines(lines, width);
}

function broadcastFigures(plan: BroadcastPlan, records: readonly TraceRecord[]): readonly Figure[] {
  const history = BroadcastHistory.of(plan, records);
  const measures = broadcastMeasures(history);
  const hasMessages = records.some(({ kind }) => kind === 'send' || kind === 'drop');
  const messages = hasMessages
    ? messagesFigure(records, {
        ids: plan.ids,
        events: [],
        matters: ({ body }) => carriesValues(objectOf(body['body'])?.['messages']),
        fields: ['message'],
        meaning: 'a message that carried values',
      })
    : undefined;
  return [
    ...(history.operationCount === 0 ? [] : [missingValuesFigure(history)]),
    ...(Object.keys(measures.stableLatencies).length === 0 ? [] : [latencyFigure(measures)]),
    ...(messages === undefined ? [] : [messages]),
  ];
}

/** Whether any of the messages in a gossip batch is a rumor. */
function carriesValues(messages: unknown): boolean {
  return (
    Array.isArray(messages) && messages.some((message) => objectOf(message)?.['kind'] === 'rumor')
  );
}

/** Plots how many previously broadcast values were missing from each read. */
function missingValuesFigure(history: BroadcastHistory): LinesFigure {
  const nodes = [...history.nodes.values()];
  const broadcastTimes = nodes
    .flatMap(({ broadcasts }) => broadcasts.map(({ at }) => at))
    .toSorted((a, b) => a - b);
  const missingByNode = new Map(nodes.map((node) => [node, missingPerRead(node, broadcastTimes)]));
  const answers = [...missingByNode.values()].flat().toSorted(([a], [b]) => a - b);
  const shown = sampleOf(answers, PLOTTED_READS_MAX);
  const behind = [...new Set(missingValues(history).map(({ node }) => node))];
  const unread = unreadNodes(history);
  const reads = answers.some(([, missing]) => missing > 0)
    ? 'Some reads missed values'
    : 'No read missed a value';
  return {
    kind: 'lines',
    title:
      behind.length === 0
        ? `${reads}, and ${unread.length === 0 ? 'the final reads were complete' : `there was no final read from ${namesOrCount(unread)}`}`
        : `Values were missing from the final read on ${namesOrCount(behind)}`,
    ...sampledCaption(
      'Each dot shows how many previously broadcast values were missing from one read. ' +
        `Clients broadcast ${count(broadcastTimes.length, 'value')} in total.`,
      shown.length,
      answers.length,
      'reads',
    ),
    x: { name: 'time', unit: 'ms' },
    y: { name: 'missing values', counted: true, fromZero: true },
    series: [{ name: 'reads', role: 'correct', scattered: true, points: shown }],
    bands: bandsOf(history.timeline, indicesById(history.plan.ids)).map(
      ({ nodes: _nodes, ...band }) => band,
    ),
  };
}

/**
 * Returns the time of each read on a node, and the number of values that it missed.
 * @param broadcastTimes When the values were acknowledged, in ascending order.
 */
function missingPerRead(
  { reads }: BroadcastNodeHistory,
  broadcastTimes: readonly number[],
): readonly (readonly [atMs: number, missing: number])[] {
  let known = 0;
  return reads.map(({ length, at }) => {
    while ((broadcastTimes[known] ?? Infinity) < at) known += 1;
    return [roundPageMs(at), Math.max(0, known - length)] as const;
  });
}

function latencyFigure({ stable, stableLatencies }: BroadcastMeasures): TableFigure {
  const rows = Object.entries(stableLatencies)
    .toSorted(([a], [b]) => Number(a) - Number(b))
    .map(
      ([quantile, ms]) =>
        [`${Number((100 * Number(quantile)).toFixed(1))}%`, roundPageMs(ms)] as const,
    );
  return {
    kind: 'table',
    title: `Within ${duration(stableLatencies['0.5'] ?? 0)} of being broadcast, half of the values were visible to every read`,
    caption: `The time from a broadcast to the last read that missed its value, across ${count(stable, 'value')}. The time is 0 if no read missed the value.`,
    columns: ['Percentile', 'Latency (ms)'],
    rows,
  };
}
