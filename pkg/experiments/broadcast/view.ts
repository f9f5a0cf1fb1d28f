/**
 * Presents a broadcast run: progress lines, a summary, and figures of which values nodes lack when read, and for
 * how long.
 */
import { count } from '../../checkers/wording.ts';
import { nodeCount } from '../config/nodes.ts';
import type { BroadcastConfig } from './schema.ts';
import { LineProgressView } from '../view/line-progress.ts';
import { duration } from '../../checkers/rounding.ts';
import type { BroadcastResult } from './result.ts';
import { hangingIndent, formatSignificant } from '../view/text.ts';
import { objectOf } from '../../checkers/record-fields.ts';
import type { BroadcastPlan } from '../../maelstrom/glomers/load/plan.ts';
import type { Figure, LinesFigure, TableFigure } from '../../report/page.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { namesOrCount } from '../view/fault-text.ts';
import { messagesFigure } from '../view/messages-figure.ts';
import { samplingNote, sampleOf } from '../view/sample.ts';
import { bandsOf, indicesById, roundPageMs } from '../view/timeline.ts';
import {
  BroadcastHistory,
  type BroadcastNodeHistory,
  broadcastMeasures,
  type BroadcastMeasures,
} from './history.ts';
import type { KindView } from '../kind.ts';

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
    head: `${config.name}: ${nodes} broadcast values for clients that send ${count(rate, 'request')} per second (${variant}, seed ${seed})`,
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
  if (checks.find(({ name }) => name === 'nothing-lost')?.verdict === 'pass') {
    const slowest = stableLatencies['1'] ?? 0;
    return `All ${values} reached every surviving node, the slowest after ${duration(slowest)}`;
  }
  if (lost + neverRead === 0) return `Not every surviving node is known to have all ${values}`;
  const losses = [
    ...(lost === 0
      ? []
      : [`${lost} disappeared after clients had read ${lost === 1 ? 'it' : 'them'}`]),
    ...(neverRead === 0 ? [] : [neverReadText(neverRead)]),
  ];
  return `Of ${values}, ${losses.join(', and ')}`;
}

function neverReadText(values: number): string {
  return `${values} ${values === 1 ? 'was' : 'were'} never read`;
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
        : `Time until all nodes had a value, by quantile: ${quantiles.join(', ')}`,
    ],
    ['lost', `${count(lost, 'value')} disappeared, ${neverReadText(neverRead)}.`],
  ] as const;
  return lines.flatMap(([title, text]) => hangingIndent(`  ${title.padEnd(10)}`, text, width));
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
    ...(history.operationCount === 0 ? [] : [missingValuesFigure(history, records)]),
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
function missingValuesFigure(
  history: BroadcastHistory,
  records: readonly TraceRecord[],
): LinesFigure {
  const nodes = [...history.nodes.values()];
  const broadcastTimes = nodes
    .flatMap(({ operations }) => operations.flatMap(({ f, at }) => (f === 'broadcast' ? [at] : [])))
    .toSorted((a, b) => a - b);
  const missingByNode = new Map(nodes.map((node) => [node, missingPerRead(node, broadcastTimes)]));
  const answers = [...missingByNode.values()].flat().toSorted(([a], [b]) => a - b);
  const shown = sampleOf(answers, ANSWERS_MAX);
  const behind = nodes.filter(
    (node) => !node.dead && (missingByNode.get(node)?.at(-1)?.[1] ?? 0) > 0,
  );
  const most = answers.reduce((worst, [, missing]) => Math.max(worst, missing), 0);
  return {
    kind: 'lines',
    title:
      behind.length === 0
        ? `Answers lacked up to ${count(most, 'value')}, but the last ones were complete`
        : `The last answer of ${namesOrCount(behind.map(({ id }) => id))} lacked values`,
    caption:
      'Each dot is the answer of a node to a client that asked for all values, and shows how many of the earlier values ' +
      `it lacked. There were ${count(broadcastTimes.length, 'value')}.${samplingNote(shown.length, answers.length, 'answers')}`,
    x: { name: 'time', unit: 'ms' },
    y: { name: 'missing values', counted: true, fromZero: true },
    series: [{ name: 'answers', role: 'correct', scattered: true, points: shown }],
    bands: bandsOf(records, indicesById(history.plan.ids)).map(({ from, until, role, text }) => ({
      from,
      until,
      role,
      text,
    })),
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
    title: `Half of the values reached all nodes within ${duration(stableLatencies['0.5'] ?? 0)}`,
    caption: `The time until no answer lacked a value any more, for ${count(stable, 'value')}.`,
    columns: ['share of the values', 'within (ms)'],
    rows,
  };
}
