/** Presents a gossip run, including its outcome in one sentence and its summary. */
import type { KindView } from '../../kind.ts';
import { GossipLines } from './lines.ts';
import { GossipPicture } from './picture.ts';
import { gossipFigures } from './figures.ts';
import { count, percent, formatInteger } from '../../../checkers/wording.ts';
import { isNodeId } from '../../../core/ids.ts';
import { namesOrCount } from '../../view/fault-text.ts';
import { formatRoundedUp, shortestBetween, duration } from '../../../checkers/rounding.ts';
import type { AveragingReport } from '../checks/averaging.ts';
import type {
  MembershipMeasures,
  RumorMeasures,
  RumorTheory,
  DurationQuantiles,
} from '../checks/measures.ts';
import type { GossipResult } from '../result.ts';
import type { GraphReach } from '../checks/graph-coverage.ts';
import { smallestDistance, digitsFor } from '../../../core/digits.ts';
import { hangingIndent, formatSignificant } from '../../view/text.ts';

export const gossipView: KindView<'gossip'> = {
  lines: (config, seed) => new GossipLines(config, seed),
  picture: (config, seed) => new GossipPicture(config, seed),
  outcomeLines: gossipOutcome,
  summary: gossipSummary,
  figures: gossipFigures,
};

/** The outcome in one sentence, with a clause each for rumors, membership and averaging. */
function gossipSummary(result: GossipResult): string {
  const { rumors, membership, averaging } = result.measures;
  const clauses = [
    ...(rumors === undefined
      ? []
      : [
          rumors.graph === undefined || rumors.rumors === 0
            ? rumorClause(result, rumors)
            : graphClause(result, rumors.rumors, rumors.graph),
        ]),
    ...(membership === undefined ? [] : [memberClause(result, membership)]),
    ...(averaging === undefined ? [] : [averageClause(result, averaging)]),
  ];
  const [first = 'the nodes did nothing', ...more] = clauses;
  // A node id is not capitalized.
  const isName = /^n\d/.test(first);
  return [isName ? first : `${first.charAt(0).toUpperCase()}${first.slice(1)}`, ...more].join('; ');
}

function rumorClause({ nodes, crowd }: GossipResult, measures: RumorMeasures): string {
  const { rumors, coverage, all } = measures;
  if (rumors === 0) return 'no rumor was started';
  const each = rumors === 1 ? 'the rumor' : `all ${rumors} rumors`;
  if (all === 1) {
    const reachedAll =
      (crowd?.crashed ?? 0) === 0 &&
      nodes.every(({ published, delivered }) => published + delivered >= rumors);
    return reachedAll
      ? `${each} reached all ${count(crowd?.nodes ?? nodes.length, 'node')}`
      : `${each} reached every node that was alive and connected`;
  }
  if (crowd !== undefined) {
    const living = count(crowd.nodes - crowd.crashed, 'surviving node');
    return `${rumors === 1 ? 'the rumor' : 'on average, a rumor'} reached ${percent(coverage)} of ${living}`;
  }
  const complete = Math.round(all * rumors);
  return `on average, a rumor reached ${percent(coverage)} of the nodes; ${complete} of ${count(rumors, 'rumor')} reached all`;
}

function graphClause(
  { nodes, crowd }: GossipResult,
  rumors: number,
  { missed, rounds }: GraphReach,
): string {
  const all = crowd?.nodes ?? nodes.length;
  const living = all - (crowd?.crashed ?? nodes.filter(({ fate }) => fate === 'crashed').length);
  const some =
    rumors === 1 ? formatInteger(living - missed) : percent(1 - missed / rumors / living);
  const whom = `${missed === 0 ? 'all' : `${some} of`} ${count(living, living < all ? 'surviving node' : 'node')}`;
  const time = rounds === null ? '' : ` in ${count(Math.round(rounds), 'round')}`;
  return `${rumors === 1 ? 'the' : 'on average, a'} rumor reached ${whom}${time}`;
}

function memberClause({ checks, nodes }: GossipResult, measures: MembershipMeasures): string {
  const { detectionMs, falseRemovals } = measures;
  const passed = (name: string): boolean =>
    checks.find((check) => check.name === name)?.verdict === 'pass';
  const all = count(nodes.length, 'node');
  const gone = Object.keys(detectionMs).filter(isNodeId);
  const slowest = Math.max(0, ...Object.values(detectionMs).map(({ max }) => max));
  const wrong =
    falseRemovals === 0
      ? []
      : [`${count(falseRemovals, 'time')}, a node was declared dead although it could be reached`];
  if (!passed('detection')) {
    const doubt =
      gone.length === 0
        ? 'not every node is known to have noticed in time which nodes had stopped'
        : `not every node is known to have noticed in time that ${namesOrCount(gone)} had stopped`;
    return [doubt, ...wrong].join('; ');
  }
  if (gone.length > 0) {
    const noticed = `${namesOrCount(gone)} stopped, and all other nodes noticed within ${duration(slowest)}`;
    return [noticed, ...wrong].join('; ');
  }
  const [alarm = `${all} watched each other`] = wrong;
  return passed('stability') ? 'no node was wrongly declared dead' : alarm;
}

function averageClause(
  { nodes, crowd }: GossipResult,
  { mean, bias, distance, variance, graph }: AveragingReport,
): string {
  const ended =
    crowd === undefined
      ? nodes.filter(({ average }) => typeof average === 'number').length
      : crowd.nodes - crowd.crashed;
  const error = distance + Math.abs(bias);
  if (!Number.isFinite(error)) return 'the nodes computed no mean';
  const total = crowd?.nodes ?? nodes.length;
  if (graph?.undecided !== undefined) {
    const { decided, largest, undecided } = graph;
    if (largest === null) return 'no node decided';
    const rest = undecided === 0 ? '' : `; ${formatInteger(undecided)} never did`;
    return `${formatInteger(decided)} of ${count(total, 'node')} decided, up to ${formatRoundedUp(largest + Math.abs(bias))} away from the mean${rest}`;
  }
  if (graph?.nearAfter === null)
    return `the nodes ended up to ${formatRoundedUp(error)} away from the mean`;
  const time = graph === undefined ? '' : `, in ${count(graph.nearAfter, 'cycle')}`;
  const who = ended === total ? `all ${total}` : `${ended} of ${total}`;
  const near = error === 0 ? '' : `, with an error of at most ${formatRoundedUp(error)}`;
  const value = shortestBetween(mean - error, mean + error, Math.sqrt(variance[0] ?? 0));
  return `${who} nodes computed the mean of the inputs, ${value}${near}${time}`;
}

/** The summary lines: the measurements, next to what theory expects. */
function gossipOutcome({ measures, config }: GossipResult, width: number): string[] {
  const { rumors, membership, averaging } = measures;
  return [
    ...(rumors === undefined ? [] : rumorLines(rumors, hasUserMode(config))),
    ...(membership === undefined ? [] : memberLines(membership)),
    ...(averaging === undefined ? [] : averageLines(averaging)),
  ].flatMap(([title, text]) => hangingIndent(`  ${title.padEnd(10)}`, text, width));
}

type Line = readonly [title: string, text: string];

/** A user's mode may ignore the fan-out. */
function hasUserMode(config: GossipResult['config']): boolean {
  return config.experiment === 'gossip' && typeof config.gossip?.mode === 'object';
}

function rumorLines(measures: RumorMeasures, isUserMode: boolean): Line[] {
  const { rumors, fanOut, coverage, all, theory, lastHop, lastDeliveryMs, completeMs } = measures;
  const { payloadsPerDelivery: payloads, controlPerDelivery: control } = measures;
  return [
    [
      'rumors',
      `${isUserMode ? '' : `Each node told ${count(fanOut, 'other', 'others')} at a time. `}On average, a rumor reached ` +
        `${percent(coverage)} of the nodes; ${percent(all)} of the ${count(rumors, 'rumor')} reached all.`,
    ],
    ...theoryLines(theory),
    ...(payloads === null || control === null
      ? []
      : [
          [
            'messages',
            `A node received each rumor ${formatSignificant(payloads, 4)} times on average (1 is the minimum). Per delivery, there were ${formatSignificant(control, 3)} control messages.`,
          ] as const,
        ]),
    ...(lastDeliveryMs === null
      ? []
      : [
          [
            'latency',
            `A rumor reached its last node ${timesText(lastDeliveryMs)}${hopsText(lastHop)}.`,
          ] as const,
        ]),
    ...(completeMs === null
      ? []
      : [
          [
            'known',
            `The origin knew that all nodes had its rumor ${timesText(completeMs)}.`,
          ] as const,
        ]),
  ];
}

function theoryLines(theory: RumorTheory | null): Line[] {
  if (theory === null) return [];
  if (theory.kind === 'reach') {
    const { coverage, all } = theory;
    return [
      [
        'theory',
        `Theory expects a rumor to reach ${percent(coverage)} of the nodes, and ${percent(all)} of the rumors to reach all.`,
      ],
    ];
  }
  const { mean, p99, measuredMean } = theory;
  const measured =
    measuredMean === null
      ? ''
      : `A rumor needed ${formatSignificant(measuredMean, 3)} rounds to reach all nodes. `;
  const most = p99 === undefined ? '' : `, and at most ${p99} in 99 % of the cases`;
  return [['theory', `${measured}Theory expects ${formatSignificant(mean, 3)} on average${most}.`]];
}

function memberLines(measures: MembershipMeasures): Line[] {
  const { detectionMs, falseSuspicions, falseRemovals, views } = measures;
  const noticed = Object.entries(detectionMs).map(([id, times]): Line => [
    'noticed',
    `Other nodes noticed that ${id} had stopped ${timesText(times)}.`,
  ]);
  return [
    ...noticed,
    [
      'alarms',
      `Nodes were wrongly suspected ${count(falseSuspicions, 'time')}, and wrongly declared dead ${count(falseRemovals, 'time')}.`,
    ],
    ['views', viewsText(views)],
  ];
}

function averageLines({ mean, settled, bias, distance, variance, graph }: AveragingReport): Line[] {
  const first = variance[0] ?? 0;
  const last = variance.at(-1) ?? 0;
  const cycles = Math.max(1, graph?.cycles.at(-1) ?? variance.length - 1);
  const resolution = smallestDistance(distance, Math.sqrt(first));
  const format = (value: number): string =>
    formatSignificant(value, digitsFor(value, resolution, 7));
  const factor = first > 0 && last > 0 ? (last / first) ** (1 / cycles) : 0;
  return [
    [
      'mean',
      `The mean of the inputs is ${format(mean)}. The nodes settled on ${format(settled)}${Math.abs(bias) <= distance ? '' : `, which is ${formatSignificant(Math.abs(bias), 3)} too ${bias > 0 ? 'high' : 'low'}`}.`,
    ],
    [
      'nearness',
      `All nodes are within ${formatSignificant(distance, 3)} of that value. Each cycle reduced the variance to ${percent(factor)}.`,
    ],
    ...(graph === undefined || graph.decided === 0
      ? []
      : [
          [
            'decisions',
            `The first node decided in cycle ${graph.first}, the last in cycle ${graph.last}.`,
          ] as const,
        ]),
  ];
}

function viewsText({ ever, overTime }: MembershipMeasures['views']): string {
  const most = Math.max(1, ...overTime.map(({ distinct }) => distinct));
  return `At most ${count(most, 'different opinion')} of who is alive existed at the same time, and ${ever} in all.`;
}

function timesText({ p50, p99, max }: DurationQuantiles): string {
  return `after ${duration(p50)} (median), ${duration(p99)} (99 %) and ${duration(max)} (slowest)`;
}

function hopsText(hop: RumorMeasures['lastHop']): string {
  return hop === null
    ? ''
    : `, over ${formatSignificant(hop.mean, 3)} hops on average and ${hop.max} at most`;
}
