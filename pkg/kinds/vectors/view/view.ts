/** Displays a vector agreement run: progress lines, a summary, and figures. */
import { count, limitText } from '../../../core/wording.ts';
import { nodeCount, byzantineIds } from '../../../experiment/schema/nodes.ts';
import type { VectorsConfig } from '../schema.ts';
import { LineProgressView } from '../../../experiment/view/line-progress.ts';
import { toNumber } from '../../../core/rational.ts';
import { digitsFor } from '../../../core/digits.ts';
import { type VectorsResult } from '../result.ts';
import { type PointJson } from '../../../algorithms/vectors/point.ts';
import { namesOrCount } from '../../../experiment/view/fault-text.ts';
import { formatShort, formatRoundedUp, shortestBetween, numberOf } from '../../../core/rounding.ts';
import { VectorsHistory, recordedDiameter, vectorsOf } from '../history.ts';
import type { KindView } from '../../../experiment/kind.ts';
import { exactValue } from '../../../algorithms/agreement/spread.ts';
import { NODES_SHOWN, type TitledText, shareOf, titledLines } from '../../outcome-text.ts';
import { verdictOfCheck } from '../../../checkers/check.ts';
import { cornersOf, vectorText, COORDINATES_SHOWN } from '../../../algorithms/vectors/vector.ts';
import { REGIONS } from '../checks/held-points.ts';
import { vectorsFigures, visibleDistance } from './figures.ts';
import { escapeText, pathsFigure } from './plane-figures.ts';

/** The number of digits to show for a coordinate, unless epsilon requires more. */
const DIGITS = 4;

/** What each check holds a rule to. */
const CLAIMS: Readonly<Record<string, string>> = {
  contraction: 'contraction factor',
  robustness: 'kappa',
};

export const vectorsView: KindView<'vectors'> = {
  lines: vectorsProgress,
  picture: vectorsProgress,
  outcomeLines: vectorsOutcome,
  summary: vectorsSummary,
  figures: vectorsFigures,
  paths: (plan, records) => pathsFigure(VectorsHistory.of(plan, records), "Each node's path"),
};

function vectorsProgress(config: VectorsConfig, seed: number): LineProgressView {
  const { rule, f } = config.vectors;
  const nodes = count(nodeCount(config), 'node');
  const liars: readonly string[] = byzantineIds(config);
  return new LineProgressView({
    name: config.name,
    description: `${nodes}, ${f === 0 ? 'none' : `up to ${f}`} faulty (vector agreement, ${typeof rule === 'string' ? rule : 'custom rule'}, seed ${seed})`,
    describe: ({ kind, node, round }) =>
      kind === 'decide' && !liars.includes(node)
        ? `${node} decided in round ${Number(round)}`
        : undefined,
  });
}

/** Summarizes the outcome in one sentence, which says "agreed" only if the `epsilon-agreement` check passed. */
function vectorsSummary(result: VectorsResult): string {
  const { nodes, checks, outsideHull, escape } = result;
  const section = result.config.experiment === 'vectors' ? result.config.vectors : undefined;
  const [points, d] = [
    nodes.map(({ decision }) => decision).filter((it) => it !== null),
    nodes[0]?.input.length ?? 0,
  ];
  if (points.length === 0) return 'No node decided';
  const who = shareOf(points.length, nodes.length);
  const diameter = recordedDiameter(points, d, typeof section?.rule === 'string');
  const [low, high] = cornersOf(vectorsOf(points, d));
  const visible = visibleDistanceIn(result);
  const point = vectorText(low, (x, k) => shortestBetween(x, high[k] ?? x, visible));
  const isInvalid = verdictOfCheck(checks, 'validity') === 'fail';
  const outsiders = isInvalid && section?.validity !== 'box' ? outsideHull : [];
  const crashed = nodes.filter(({ fate, decision }) => fate === 'crashed' && decision === null);
  const down = crashed.length === 0 ? '' : ` (${crashed.length} crashed)`;
  if (isInvalid && escape !== undefined) return `${escapeText(escape)}${down}`;
  // A saved worst case has listed lies, and its escape is the point of the run.
  const isShown =
    escape !== undefined && result.faults.some(({ strategy }) => strategy === 'listed');
  const where =
    down +
    (outsiders.length === 0
      ? ''
      : `; ${namesOrCount(outsiders)} decided outside the convex hull of the honest inputs`) +
    (isShown ? `; ${escapeText(escape)}` : '');
  if (outsiders.length === 0 && isInvalid)
    return `A point left the ${REGIONS[section?.validity === 'box' ? 'box' : 'hull']} of the honest inputs${where}`;
  if (points.length === 1) return `${who} decided ${point}${where}`;
  const refuted = CLAIMS[checks.find(({ verdict }) => verdict === 'fail')?.name ?? ''];
  if (refuted !== undefined) return `The rule didn't meet its ${refuted}${where}`;
  if (section?.stop !== undefined && diameter > 0)
    return `${who} ended at most ${formatRoundedUp(diameter)} apart${where}`;
  if (verdictOfCheck(checks, 'epsilon-agreement') !== 'pass') {
    const epsilon = exactValue('rational', section?.epsilon ?? 0);
    return diameter <= toNumber(epsilon)
      ? `${who} decided ${point}${where}`
      : `${count(points.length, 'node')} failed to agree, with decisions up to ${formatShort(diameter, 2)} apart${where}`;
  }
  return `${who} agreed on ${point}${diameter === 0 ? '' : `, to within ${formatRoundedUp(diameter)}`}${where}`;
}

function vectorsOutcome(result: VectorsResult, width: number): string[] {
  const { nodes, rounds, outsideHull, meanDistance } = result;
  const resolution = visibleDistanceIn(result);
  const decided = nodes.filter(({ decision }) => decision !== null).length;
  const honest = nodes.filter(({ fate }) => fate !== 'byzantine').length;
  const shown = nodes.length <= NODES_SHOWN ? nodes : [];
  const last = rounds.at(-1);
  const rows = shown.map(({ id, input, decision, fate }): TitledText => {
    const end =
      decision === null
        ? { correct: "didn't decide", crashed: 'crashed', byzantine: 'Byzantine' }[fate]
        : `decided ${pointText(decision, resolution)}`;
    return [id, `${pointText(input, resolution)}: ${end}`];
  });
  rows.push(['Nodes:', `${decided} of ${count(honest, 'honest node')} decided.`]);
  if (last !== undefined) {
    const apart =
      last.diameter === 0 ? 'identical' : `at most ${formatShort(last.diameter, 4)} apart`;
    const limit =
      last.bound === undefined ? '' : ` (${limitText(result, formatShort(last.bound, 4))})`;
    rows.push([
      'Spread:',
      `After ${count(last.round, 'round')}, the points were ${apart}${limit}.`,
    ]);
  }
  if (typeof meanDistance === 'number')
    rows.push([
      'Mean:',
      `The points ended up to ${formatShort(meanDistance, 4)} from the mean of the honest inputs.`,
    ]);
  if (outsideHull.length > 0)
    rows.push([
      'Hull:',
      `${namesOrCount(outsideHull)} decided outside the convex hull of the honest inputs.`,
    ]);
  return titledLines(rows, width);
}

function visibleDistanceIn({ config, rounds }: VectorsResult): number {
  return config.experiment === 'vectors' ? visibleDistance(config.vectors.epsilon, rounds) : 0;
}

function pointText(point: PointJson, resolution: number): string {
  const shown = point.slice(0, COORDINATES_SHOWN + 1).map((json) => numberOf(json) ?? Number(json));
  return vectorText(shown, (x) => formatShort(x, digitsFor(x, resolution, DIGITS)));
}
