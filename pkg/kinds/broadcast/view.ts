/**
 * Presents a broadcast run: progress lines, a summary, and figures of which values nodes lack when read, and for
 * how long.
 */
import { count, wasOrWere } from '../../core/wording.ts';
import { nodeCount } from '../../experiment/schema/nodes.ts';
import type { BroadcastConfig } from './schema.ts';
import { LineProgressView } from '../../experiment/view/line-progress.ts';
import { duration } from '../../core/rounding.ts';
import type { BroadcastResult } from './result.ts';
import { formatSignificant } from '../../experiment/view/text.ts';
import { objectOf } from '../../checkers/record-fields.ts';
import type { BroadcastPlan } from '../../maelstrom/glomers/load/plan.ts';
import type { Figure, LinesFigure, TableFigure } from '../../report/page.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { namesOrCount } from '../../experiment/view/fault-text.ts';
import { messagesFigure } from '../../experiment/view/messages-figure.ts';
import { samplingNote, sampleOf } from '../../experiment/view/sample.ts';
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

/** The approximate number of progress lines about answers. */
const PROGRESS_LINES = 10;

/** More dots would blur together. */
const ANSWERS_MAX = 2000;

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
    description: `${nodes} broadcast values for clients that send ${count(rate, 'request')} per second (${variant}, seed ${seed})`,
    describe: ({ kind }) => {
      if (kind !== 'operation') return undefined;
      answers += 1;
      return answers % step === 0
        ? `the nodes have answered ${count(answers, 'request')}`
        : undefined;
    },
  });
}

/** The outcome in one sentence. */
function broadcastSummary({ measures, checks }: BroadcastResult): string {
  const { broadcasts, lost, neverRead, stableLatencies } = measures;
  const values = count(broadcasts, 'value');
  if (verdictOfCheck(checks, 'nothing-lost') === 'pass') {
    return `All ${values} reached every surviving node; reads lacked a value for up to ${duration(stableLatencies['1'] ?? 0)}`;
  }
  if (checks.some(({ code }) => code === 'no-survivors')) return 'No node survived';
  if (broadcasts === 0) return 'No client broadcast a value';
  if (lost + neverRead === 0) return `Not every surviving node is known to have all ${values}`;
  if (lost + neverRead === broadcasts) return 'No value reached every surviving node';
  return `Of ${values}, ${lost + neverRead} did not reach every surviving node`;
}

/** The summary lines: Maelstrom's statistics in words. */
export function broadcastOutcome({ measures }: BroadcastResult, width: number): string[] {
  const { operations, broadcasts, messagesPerOp, lost, neverRead, stableLatencies } = measures;
  const quantiles = Object.entries(stableLatencies)
    .toSorted(([a], [b]) => Number(a) - Number(b))
    .map(([quantile, ms]) => `${quantile}: ${duration(ms)}`);
  const lines = [
    ['asked', `Clients sent ${count(operations, 'request')}, ${broadcasts} of them broadcasts.`],
    ['cost', `The nodes sent ${formatSignificant(messagesPerOp, 4)} messages per request.`],
    [
      'stable',
      quantiles.length === 0
        ? 'No value reached all nodes.'
        : `Time from a broadcast to the last read that lacked its value, by quantile: ${quantiles.join(', ')}`,
    ],
    [
      'lost',
      `${count(lost, 'value')} reached only some nodes, and ${neverRead} ${wasOrWere(neverRead)} never read.`,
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
        meaning: 'a message that carries values',
      })
    : undefined;
  return [
    ...(history.operationCount === 0 ? [] : [missingValuesFigure(history)]),
    ...(Object.keys(measures.stableLatencies).length === 0 ? [] : [latencyFigure(measures)]),
    ...(messages === undefined ? [] : [messages]),
  ];
}

/** One gossip packet holds several messages. */
function carriesValues(messages: unknown): boolean {
  return (
    Array.isArray(messages) && messages.some((message) => objectOf(message)?.['kind'] === 'rumor')
  );
}

/** Plots how many of the values broadcast before each read were missing from its answer. */
function missingValuesFigure(history: BroadcastHistory): LinesFigure {
  const nodes = [...history.nodes.values()];
  const broadcastTimes = nodes
    .flatMap(({ operations }) => operations.flatMap(({ f, at }) => (f === 'broadcast' ? [at] : [])))
    .toSorted((a, b) => a - b);
  const missingByNode = new Map(nodes.map((node) => [node, missingPerRead(node, broadcastTimes)]));
  const answers = [...missingByNode.values()].flat().toSorted(([a], [b]) => a - b);
  const shown = sampleOf(answers, ANSWERS_MAX);
  const behind = [...new Set(missingValues(history).map(({ node }) => node))];
  const unread = unreadNodes(history);
  const most = answers.reduce((worst, [, missing]) => Math.max(worst, missing), 0);
  return {
    kind: 'lines',
    title:
      behind.length === 0
        ? `Answers lacked up to ${count(most, 'value')}, ${unread.length === 0 ? 'but the last ones were complete' : `and ${namesOrCount(unread)} gave no last one`}`
        : `The last answer of ${namesOrCount(behind)} lacked values`,
    caption:
      'Each dot is the answer of a node to a client that asked for all values, and shows how many of the earlier values ' +
      `it lacked. There were ${count(broadcastTimes.length, 'value')}.${samplingNote(shown.length, answers.length, 'answers')}`,
    x: { name: 'time', unit: 'ms' },
    y: { name: 'missing values', counted: true, fromZero: true },
    series: [{ name: 'answers', role: 'correct', scattered: true, points: shown }],
    bands: bandsOf(history.timeline, indicesById(history.plan.ids)).map(
      ({ nodes: _nodes, ...band }) => band,
    ),
  };
}

/**
 * For each read at a node: its time, and how many values it lacked.
 * @param broadcastTimes When the values were acknowledged, in ascending order.
 */
function missingPerRead(
  { operations }: BroadcastNodeHistory,
  broadcastTimes: readonly number[],
): readonly (readonly [atMs: number, missing: number])[] {
  let known = 0;
  return operations.flatMap(({ f, value, at }) => {
    if (f !== 'read' || !Array.isArray(value)) return [];
    while ((broadcastTimes[known] ?? Infinity) < at) known += 1;
    return [[roundPageMs(at), Math.max(0, known - value.length)] as const];
  });
}

function latencyFigure({ stable, stableLatencies }: BroadcastMeasures): TableFigure {
  const rows = Object.entries(stableLatencies)
    .toSorted(([a], [b]) => Number(a) - Number(b))
    .map(([quantile, ms]) => [`${Number((100 * Number(quantile)).toFixed(1))} %`, ms] as const);
  return {
    kind: 'table',
    title: `For half of the values, no read lacked them after ${duration(stableLatencies['0.5'] ?? 0)}`,
    caption: `The time from a broadcast to the last read that lacked its value, for ${count(stable, 'value')}. It is 0 if no read came before the value had arrived.`,
    columns: ['share of the values', 'within (ms)'],
    rows,
  };
}
