/** What `explore` prints when it has ended: the verdict, a counterexample, and what was covered. */
import { count, formatInteger, joinWords } from '../../core/wording.ts';
import type { Coverage } from '../../experiment/coverage.ts';
import type { ExploreReport } from '../../lab/explore/explore.ts';
import type { ExploreLimit } from '../../lab/explore/limits.ts';
import type { ExploredViolation } from '../../sim/explore/search.ts';
import { statesLines, stepLines } from '../view/cause-lines.ts';
import { printable, printableData } from '../view/printable.ts';
import { counterexampleFigures } from './page.ts';
import { fitText } from '../view/terminal.ts';
import { labelledLine, verdictText } from '../view/verdict-lines.ts';

interface Circumstances {
  readonly name: string;
  readonly seed: number;
  readonly seconds: number;
  readonly columns: number | undefined;
}

const STOPS: Readonly<Record<ExploreLimit, string>> = {
  states: 'The search reached its limit of states; raise --states, or make the experiment smaller.',
  time: 'The search ran out of time; raise --seconds, or make the experiment smaller.',
  memory:
    'The search ran out of memory; make the experiment smaller, or raise --memory and the heap of Node.',
  interrupt: 'The search was interrupted.',
};

export function exploreSummary(
  report: ExploreReport,
  { name, seed, seconds, columns }: Circumstances,
): readonly string[] {
  const { verdict, violation, stoppedBy, growth, leftOut, states, endings, covered } = report;
  const size = `${count(states, 'state')}, ${formatInteger(endings)} of them at the end of a run; ${seconds.toFixed(1)} s`;
  const rows = [
    ...coverageRows(covered, seed),
    ['searched', size],
    ...leftOut.map((sentence) => ['left out', sentence]),
  ];
  return [
    fitText(verdictText(verdict, verdictSentence(report, name)), columns),
    ...(stoppedBy === undefined ? [] : [fitText(`  ${STOPS[stoppedBy]}`, columns)]),
    ...(growth === undefined ? [] : [fitText(`  ${printable(growth.text)}`, columns)]),
    '',
    ...(violation === undefined ? [] : [...counterexampleLines(violation, name, columns), '']),
    ...rows.map(([label = '', text = '']) => labelledLine(label, text)),
  ];
}

function verdictSentence(
  { violation, complete, leftOut, depth }: ExploreReport,
  name: string,
): string {
  if (violation !== undefined) return violation.text;
  if (!complete)
    return `No run of up to ${count(depth, 'step')} fails. Longer runs were not all tried.`;
  return leftOut.length === 0
    ? `No run of ${name} fails within these bounds.`
    : 'No run fails, but the search has left something out.';
}

function counterexampleLines(
  violation: ExploredViolation,
  name: string,
  columns: number | undefined,
): readonly string[] {
  const figures = counterexampleFigures(violation);
  const steps = figures.flatMap((figure) => (figure.kind === 'sequence' ? figure.steps : []));
  return [
    printable(`A shortest run in which ${name} fails. Nodes and messages may take any time.`),
    ...stepLines(printableData(steps.slice(0, -1))),
    ...statesLines(figures, columns),
  ];
}

/** Pairs of a label and a text. */
function coverageRows(covered: Coverage, seed: number): readonly (readonly [string, string])[] {
  const { nodes, requests, ordered, loss, copies, crashes, restarts, duplicates, drawn, checks } =
    covered;
  const size = [count(nodes, 'node'), ...(requests === 0 ? [] : [count(requests, 'request')])];
  const seeded = drawn.length === 0 ? '' : `; seed ${seed} drew ${joinWords(drawn)}`;
  const links = [
    ordered ? 'in order on each link' : 'in any order',
    loss ? 'any may be lost' : 'none lost',
    duplicates === 0 ? 'none duplicated' : `up to ${duplicates} duplicated`,
    ...(copies === undefined
      ? []
      : [`up to ${count(copies, 'copy', 'copies')} of a repeated one in transit`]),
  ];
  const deaths = [
    ...(crashes === 0 ? [] : [count(crashes, 'crash', 'crashes')]),
    ...(restarts === 0 ? [] : [count(restarts, 'restart')]),
  ];
  const order = 'at any time, but each node gets its own in the order of their atMs';
  return [
    ['size', `${joinWords(size)}${seeded}`],
    ...(requests > 1 ? [['requests', order] as const] : []),
    ['messages', links.join(', ')],
    ['deaths', deaths.length === 0 ? 'none' : `up to ${joinWords(deaths)}, at any moment`],
    ['checked', checks.join(', ')],
  ];
}
