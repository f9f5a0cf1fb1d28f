/**
 * Figures for an agreement run, showing how the values converge, how quickly, and which messages were used. If
 * Byzantine nodes prevented agreement, another figure shows what each honest node received and computed at the end.
 */
import type { AgreementPlan } from '../../../algorithms/agreement/plan.ts';
import { toNumber, ZERO, type Rational, compare } from '../../../core/rational.ts';
import { validityMargin } from '../../../algorithms/agreement/bounds/validity-margin.ts';
import { count } from '../../../core/wording.ts';
import { digitsFor } from '../../../core/digits.ts';
import { type NodeId, compareNodeIds } from '../../../core/ids.ts';
import type { Area, Figure, LinesFigure, Mark, Series } from '../../../report/page.ts';
import type { TraceRecord } from '../../../trace/record.ts';
import { declineFigure } from '../../../experiment/view/decline-figure.ts';
import { namesOrCount } from '../../../experiment/view/fault-text.ts';
import { graphFigures } from '../../../experiment/view/graph-figure.ts';
import { indicesById } from '../../../experiment/view/time-axis.ts';
import { messagesFigure } from '../../../experiment/view/messages-figure.ts';
import { inferMessages } from '../../../experiment/view/paired-messages.ts';
import { numberOf, formatShort } from '../../../core/rounding.ts';
import { sampledCaption, sampleOf } from '../../../experiment/view/sample.ts';
import { roundEventsOf, wasValueUsedIn } from '../../../experiment/view/round-events.ts';
import { AgreementHistory, type NodeHistory } from '../checks/history.ts';
import { byzantineNodesOf } from '../../../algorithms/agreement/bounds/resilience.ts';
import {
  rangeContains,
  exactRangeOf,
  widenRange,
  type ExactRange,
} from '../../../algorithms/agreement/range.ts';
import {
  roundsToAgreement,
  type RoundRow,
  agreeingNodes,
  agreeingSpreads,
  roundsUntilStop,
} from '../checks/rounds-table.ts';
import { valueResolution } from './resolution.ts';
import { explainDisagreement } from '../disagreement.ts';
import { provenSpreads } from '../checks/contraction.ts';
import { getOrInsert, groupBy } from '../../../core/maps.ts';

/** A spread smaller than this fraction of the input range is too small to see. */
const VISIBLE = 1 / 250;

/** The number of digits to show for a value, unless more are needed to show a difference of epsilon. */
const DIGITS = 4;

/** The maximum number of values from Byzantine nodes to mark in a figure. */
const LIES_MAX = 400;

export function agreementFigures(
  plan: AgreementPlan,
  records: readonly TraceRecord[],
): readonly Figure[] {
  const history = AgreementHistory.of(plan, records);
  const rows = roundsUntilStop(history);
  const apart = valueResolution(
    history.honest.map(({ id }) => plan.inputs[id]),
    plan,
  );
  const messages = messagesFigure(records, {
    ids: plan.ids,
    liars: byzantineNodesOf(plan),
    events: roundEventsOf(plan.ids, records, apart),
    matters: wasValueUsedIn(records),
    inferred: (max) => inferMessages(records, max),
    fields: ['round', 'value', 'origin'],
    resolution: apart,
    meaning: 'a value that was used',
  });
  const heard = heardFigure(history);
  return [
    ...(heard === undefined ? [] : [heard]),
    ...(rows.length === 0 ? [] : [valuesFigure(history, rows, apart), spreadFigure(history, rows)]),
    ...neighbourFigures(history),
    ...(messages === undefined ? [] : [messages]),
  ];
}

function neighbourFigures({ plan, timeline }: AgreementHistory): readonly Figure[] {
  const { ids, speaksTo, liars } = plan;
  if (speaksTo === undefined) return [];
  const places = indicesById(ids);
  const edges = ids.flatMap((id, from) =>
    (speaksTo[id] ?? []).map((to) => [from, places.get(to) ?? 0] as const),
  );
  return graphFigures({ kind: 'edges', edges }, ids, {
    stateOf: (id) => {
      if (liars.includes(id)) return 'liar';
      return timeline.isDead(id) ? 'dead' : 'alive';
    },
  }).map((figure) =>
    plan.sequence === undefined
      ? figure
      : {
          ...figure,
          title: `The union of the ${count(plan.sequence.length, 'graph')} that take turns`,
        },
  );
}

function valuesFigure(
  history: AgreementHistory,
  rows: readonly RoundRow[],
  apart: number,
): LinesFigure {
  const { honest } = history;
  const overshoots = history.plan.overshoots === true;
  const allowed = allowedRange(history);
  const [low, high] = [toNumber(allowed.low), toNumber(allowed.high)];
  const flat = rows.findIndex(({ spread }) => toNumber(spread) < (high - low) * VISIBLE);
  const last =
    flat < 0 || history.plan.isFixedLength === true
      ? rows.length - 1
      : Math.min(rows.length - 1, flat + 1);
  const shown = rows.slice(0, last + 1);
  const inOrder = honest.toSorted((a, b) => valueAt(a, 0) - valueAt(b, 0));
  const nodes = sampleOf(inOrder);
  const rest = rows.length - shown.length;
  const proven = provenBand(history, shown, { low, high });
  const allLies = lieMarks(history, last, apart);
  const lies = allLies.length <= LIES_MAX ? allLies : extremesOf(allLies);
  return {
    kind: 'lines',
    title: valuesTitle(history, rows, allowed),
    ...sampledCaption(
      'Each line is a node. ' +
        (overshoots
          ? 'The rule may leave the band that shows the range of honest inputs.'
          : proven.length === 0
            ? 'Values must stay inside the band, which is the range of honest inputs.'
            : 'Values must stay inside the outer band, which is the range of honest inputs. The width of the inner band is the proven bound on the spread.') +
        (lies.length === 0 ? '' : ' Diamonds are values sent by Byzantine nodes.') +
        (rest === 0
          ? ''
          : ` ${count(rest, 'later round')} ${rest === 1 ? "isn't" : "aren't"} shown because the values are too close to tell apart.`),
      nodes.length,
      honest.length,
      'nodes',
    ),
    ...((rest > 0 || lies.length < allLies.length) && { isSample: true }),
    x: { name: rest === 0 ? 'round' : `round (first ${last} of ${last + rest})`, counted: true },
    y: { name: 'value' },
    areas: [
      {
        name: overshoots ? 'range of inputs' : 'allowed values',
        role: 'bound',
        points: [0, last].map((round) => [round, low, high]),
      },
      ...proven,
    ],
    series: nodes.map((node) => seriesOf(node, last)),
    marks: [...nodes.flatMap((node) => endMarks(node, last, apart)), ...lies],
  };
}

/** Returns the range of honest inputs, widened by the algorithm's validity margin. */
function allowedRange({ plan, inputRange }: AgreementHistory): ExactRange {
  return widenRange(inputRange ?? { low: ZERO, high: ZERO }, validityMargin(plan)?.ofInputs);
}

function valuesTitle(
  history: AgreementHistory,
  rows: readonly RoundRow[],
  allowed: ExactRange,
): string {
  for (const { round, exact } of rows) {
    const stray = [...exact].find(([, value]) => !rangeContains(allowed, value));
    if (stray === undefined) continue;
    return `In round ${round}, ${stray[0]}'s value leaves the range of honest inputs`;
  }
  const near = roundsToAgreement(history);
  if (near === null) {
    const spreads = agreeingSpreads(history);
    const round = spreads.findLastIndex(({ isComplete }) => isComplete);
    const last = spreads[round];
    if (last === undefined) {
      const idle = agreeingNodes(history)
        .filter(({ lastRound }) => lastRound < 0)
        .map(({ id }) => id);
      return idle.length === 0
        ? 'No honest node survived'
        : `${namesOrCount(idle)} never started a round`;
    }
    return `After ${count(round, 'round')}, the values are still ${formatShort(toNumber(last.spread), 2)} apart`;
  }
  const isAll = rows.slice(near).every(({ spread }) => compare(spread, history.epsilon) <= 0);
  if (near === 0 && isAll) return 'The inputs are already within epsilon';
  return `After ${count(near, 'round')}, ${isAll ? 'all values' : "the surviving nodes' values"} are within epsilon`;
}

/** Builds a band around the actual values. The band's width is the proven bound on the spread. */
function provenBand(
  history: AgreementHistory,
  rows: readonly RoundRow[],
  { low, high }: { readonly low: number; readonly high: number },
): readonly Area[] {
  const bounds = provenSpreads(history, rows);
  const points = rows.flatMap(({ round, exact }): Area['points'][number][] => {
    const bound = bounds[round];
    const range = exactRangeOf([...exact.values()]);
    if (bound === undefined || range === undefined) return [];
    const width = Math.min(toNumber(bound), high - low);
    const middle = (toNumber(range.low) + toNumber(range.high)) / 2;
    const from = Math.max(low, Math.min(middle - width / 2, high - width));
    return [[round, from, from + width]];
  });
  return points.length < 2 ? [] : [{ name: 'proven bound', role: 'bound', points }];
}

function seriesOf(node: NodeHistory, last: number): Series {
  return {
    name: node.id,
    role: node.dead ? 'crashed' : 'correct',
    points: node.rounds
      .filter(({ round }) => round <= last)
      .map(({ round, value }) => [round, numberOf(value) ?? null]),
  };
}

/** Marks the point where a node crashed or decided. */
function endMarks(node: NodeHistory, last: number, apart: number): readonly Mark[] {
  const { id, dead, lastRound, decisions } = node;
  const [decision] = decisions;
  const decided = decision === undefined ? undefined : numberOf(decision.value);
  if (decision !== undefined && decided !== undefined && decision.round <= last) {
    const text = `${id} decides ${formatShort(decided, digitsFor(decided, apart, DIGITS))}`;
    return [{ x: decision.round, y: decided, shape: 'dot', name: 'decision', role: 'goal', text }];
  }
  if (!dead || lastRound < 0 || lastRound > last) return [];
  const text = `${id} crashed in round ${lastRound}`;
  return [
    {
      x: lastRound,
      y: valueAt(node, lastRound),
      shape: 'cross',
      name: 'crash',
      role: 'crashed',
      text,
    },
  ];
}

/** Keeps only the lowest and highest mark of each round, for rounds that are spread over the whole run. */
function extremesOf(marks: readonly Mark[]): readonly Mark[] {
  return sampleOf([...groupBy(marks, ({ x }) => x).values()], LIES_MAX / 2).flatMap((round) =>
    round
      .toSorted((a, b) => a.y - b.y)
      .filter((_, i) => i === 0 || i === round.length - 1)
      .map((mark) => ({ ...mark, name: 'extreme Byzantine value' })),
  );
}

/** Marks the values that Byzantine nodes sent to honest nodes. */
function lieMarks(
  { honest, nodes }: AgreementHistory,
  last: number,
  apart: number,
): readonly Mark[] {
  const sent = new Map<string, { round: number; value: number; from: NodeId; to: NodeId[] }>();
  for (const { id, rounds } of honest) {
    for (const { round, heard } of rounds.slice(1, last + 2)) {
      for (const [from, json] of heard) {
        const value = nodes.get(from)?.byzantine === true ? numberOf(json) : undefined;
        if (value === undefined) continue;
        const key = `${round} ${from} ${value}`;
        getOrInsert(sent, key, () => ({ round: round - 1, value, from, to: [] })).to.push(id);
      }
    }
  }
  return [...sent.values()].map(({ round, value, from, to }) => ({
    x: round,
    y: value,
    shape: 'diamond',
    name: 'Byzantine value',
    role: 'faulty',
    text: `${from} sent the value ${formatShort(value, digitsFor(value, apart, DIGITS))} to ${namesOrCount(to)}`,
  }));
}

function valueAt(node: NodeHistory, round: number): number {
  return numberOf(node.heldIn(round)) ?? 0;
}

function spreadFigure(history: AgreementHistory, rows: readonly RoundRow[]): LinesFigure {
  const { epsilon } = history;
  const bounds = provenSpreads(history, rows);
  const surviving = agreeingSpreads(history).map(({ spread }) => spread);
  const differs =
    agreeingNodes(history).length > 0 &&
    rows.some(({ spread }, i) => compare(spread, surviving[i] ?? spread) !== 0);
  return declineFigure({
    title: spreadTitle(rows, bounds),
    caption:
      'The spread is the difference between the highest and lowest values in a round, shown here on a log scale.' +
      (differs
        ? ' The spread includes nodes that crashed later. A separate line shows the surviving nodes.'
        : '') +
      (bounds.includes(undefined) ? ' There is no proven bound for this run.' : ''),
    step: 'round',
    y: { name: 'spread' },
    measured: rows.map(({ spread }) => toNumber(spread)),
    theory: bounds.map((bound) => (bound === undefined ? undefined : toNumber(bound))),
    theoryName: 'proven bound',
    ...(differs && { part: { name: 'survivors', measured: surviving.map(toNumber) } }),
    level: { name: 'epsilon', y: toNumber(epsilon), role: 'goal' },
  });
}

function spreadTitle(rows: readonly RoundRow[], bounds: readonly (Rational | undefined)[]): string {
  const beyond = rows.find(({ spread }, i) => compare(spread, bounds[i] ?? spread) > 0);
  if (beyond !== undefined) {
    return `In round ${beyond.round}, the spread exceeds the proven bound`;
  }
  const [from = 0, ...later] = rows.map(({ spread }) => toNumber(spread));
  const to = later.at(-1) ?? from;
  if (!bounds.includes(undefined) && (to < from || to === 0))
    return 'The values converge at least as fast as the proven bound requires';
  // The spread may have reached its final value long before the last round.
  const round =
    1 + [from, ...later].findLastIndex((apart) => formatShort(apart, 2) !== formatShort(to, 2));
  if (round < later.length && to > 0) {
    return `From round ${round} on, the values stay ${formatShort(to, 2)} apart`;
  }
  return `Over ${count(round, 'round')}, the spread goes from ${formatShort(from, 2)} to ${formatShort(to, 2)}`;
}

/** The maximum number of nodes in the figure of received values. With more rows, the figure is hard to read. */
const NODES_MAX = 12;

/** Marks for equal values are stacked up to `STEP` apart, starting at offset `FIRST` from the middle of the row. */
const FIRST = -0.3;
const STEP = 0.15;

/** Plots the values that each node received. Returns undefined unless equivocation split the nodes of a small run. */
function heardFigure(history: AgreementHistory): LinesFigure | undefined {
  const { round, isOnlyLies } = explainDisagreement(history) ?? {};
  const { survivors, plan } = history;
  if (round === undefined || survivors.length > NODES_MAX) return undefined;
  const nodes = survivors
    .map(({ id, rounds }) => {
      const { heard = [], value } = rounds[round] ?? {};
      return { id, heard, held: numberOf(value) ?? 0 };
    })
    .toSorted((a, b) => b.held - a.held || compareNodeIds(b.id, a.id));
  const marks = nodes.flatMap(({ heard }, row): readonly Mark[] => {
    const stacked = new Map<number, number>();
    const tallest = Math.max(
      ...[...groupBy(heard, ([, json]) => numberOf(json)).values()].map(({ length }) => length),
    );
    const step = Math.min(STEP, (-2 * FIRST) / (tallest - 1));
    return heard
      .map(([from, json]) => ({ from, value: numberOf(json), lies: plan.liars.includes(from) }))
      .toSorted((a, b) => Number(a.lies) - Number(b.lies))
      .flatMap(({ from, value, lies }): readonly Mark[] => {
        if (value === undefined) return [];
        const below = stacked.get(value) ?? 0;
        stacked.set(value, below + 1);
        return [
          {
            x: value,
            y: row + FIRST + below * step,
            shape: lies ? 'diamond' : 'dot',
            name: lies ? 'Byzantine value' : 'honest value',
            role: lies ? 'faulty' : 'correct',
            text: `${from} sent ${formatShort(value)}`,
          },
        ];
      });
  });
  const values = [...marks.map(({ x }) => x), ...nodes.map(({ held }) => held)];
  const [low, high] = [Math.min(...values), Math.max(...values)];
  const room = (high - low || 1) / 4;
  const liars = plan.liars.length === 1 ? 'sends' : 'send';
  return {
    kind: 'lines',
    title: `${namesOrCount(plan.liars)} ${liars} different values to the two groups`,
    caption:
      'Each row shows the values that an honest node received in the last round, and the value that the node computed.' +
      (isOnlyLies === true
        ? ' Every row has the same dots. Only the Byzantine values differ.'
        : ''),
    x: { name: 'value' },
    y: {
      name: '',
      names: nodes.map(({ id, held }) => `${id} → ${formatShort(held, 2)}`),
      counted: true,
    },
    span: { x: [low - room, high + room], y: [-0.5, nodes.length - 0.5] },
    series: nodes.map(({ id, held }, row) => ({
      name: `${id} computed ${formatShort(held, 2)}`,
      role: 'goal',
      broad: true,
      points: [
        [held, row + FIRST],
        [held, row - FIRST],
      ],
    })),
    marks,
    signs: [
      { shape: 'dot', role: 'correct', text: 'honest value' },
      { shape: 'diamond', role: 'faulty', text: 'Byzantine value' },
      { line: 'goal', text: 'computed value' },
    ],
  };
}
