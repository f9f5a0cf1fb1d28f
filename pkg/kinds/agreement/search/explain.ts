/**
 * Explains a violation in a few sentences, from the findings and the trace alone: which decision or message
 * broke what, and how the values that two nodes heard differed.
 */
import { compare, sub } from '../../../core/rational.ts';
import { spread } from '../../../algorithms/agreement/spread.ts';
import type { Finding } from '../../../checkers/check.ts';
import type { AgreementHistory, NodeHistory, RoundFact } from '../checks/history.ts';
import { roundsTable, type RoundRow } from '../checks/rounds-table.ts';
import { names, quote, formatExact } from '../../../core/wording.ts';
import { compareNodeIds } from '../../../core/ids.ts';
import { rangeContains } from '../checks/range.ts';

/** Explains a failed check; without an explanation of its own, by the detail of the finding. */
export function explainFinding(history: AgreementHistory, finding: Finding): string {
  return EXPLAINERS.get(finding.name)?.(history, finding) ?? finding.detail;
}

type Explainer = (history: AgreementHistory, finding: Finding) => string | undefined;

const EXPLAINERS: ReadonlyMap<string, Explainer> = new Map<string, Explainer>([
  ['epsilon-agreement', explainDecisions],
  ['termination', explainExhaustion],
  ['contraction', explainWidening],
  ['validity', explainStray],
]);

/** "n2 decided 1 in round 1 although n1 decided 0 in round 1: ..." */
function explainDecisions(history: AgreementHistory): string | undefined {
  const decided = history.sortedDecisions;
  const [low, high] = [decided[0], decided.at(-1)];
  if (low === undefined || high === undefined) return undefined;
  const [first, second] = low.round <= high.round ? [low, high] : [high, low];
  return (
    `${second.node.id} decided ${quote(second.value)} in round ${second.round} ` +
    `although ${first.node.id} decided ${quote(first.value)} in round ${first.round}: ` +
    `${formatExact(sub(high.exact, low.exact))} apart with epsilon ${quote(history.plan.epsilon)}; ` +
    `${lastAgreement(history, low.node, high.node, first.round)}. ` +
    compareHeard(history, low.node, high.node, first.round)
  );
}

/** When the values of two nodes were last within epsilon of each other. */
function lastAgreement(
  history: AgreementHistory,
  a: NodeHistory,
  b: NodeHistory,
  until: number,
): string {
  const { epsilon } = history;
  for (let round = until; round >= 0; round--) {
    const [left, right] = [history.exact(a.heldIn(round)), history.exact(b.heldIn(round))];
    if (left === undefined || right === undefined) continue;
    if (compare(spread([left, right]), epsilon) <= 0) {
      return `the last time that their values lay within epsilon was round ${round}`;
    }
  }
  return 'their values never lay within epsilon of each other';
}

/** "n1 gave up after round 5 with 0, n2 with 1: ..." */
function explainExhaustion(history: AgreementHistory): string | undefined {
  const rows = roundsTable(history);
  const last = rows.findLast(({ exact }) => exact.size >= 2);
  const [before] = rows;
  const gaveUp = history.survivors.filter(
    ({ exhausted, decisions }) => exhausted && decisions.length === 0,
  );
  if (last === undefined || before === undefined || gaveUp.length === 0) return undefined;
  const [a, b] = furthestApart(history, last);
  if (a === undefined || b === undefined || a === b) return undefined;
  return [
    `${names(gaveUp.map(({ id }) => id))} gave up in round ${gaveUp[0]?.lastRound}, the last ` +
      `allowed, without having decided: in round ${last.round} ${a.id} held ` +
      `${quote(a.heldIn(last.round))} and ${b.id} ${quote(b.heldIn(last.round))}, ` +
      `${formatExact(last.spread)} apart with epsilon ${quote(history.plan.epsilon)}; their inputs lay ` +
      `${formatExact(before.spread)} apart. `,
    compareHeard(history, a, b, last.round),
  ].join('');
}

/** The finding, and what the two nodes furthest apart had heard. */
function explainWidening(history: AgreementHistory, finding: Finding): string | undefined {
  const { detail, round: after } = finding;
  if (after === undefined) return undefined;
  const row = roundsTable(history).find(({ round }) => round === after);
  const [a, b] = furthestApart(history, row);
  if (a === undefined || b === undefined) return undefined;
  return (
    `${detail} In round ${after}, ${a.id} had ${quote(a.heldIn(after))} and ${b.id} ` +
    `${quote(b.heldIn(after))}. ${compareHeard(history, a, b, after)}`
  );
}

/** The first value outside the range of the inputs, and what it was made of. */
function explainStray(history: AgreementHistory, finding: Finding): string | undefined {
  const { inputRange } = history;
  if (inputRange === undefined) return undefined;
  const isStray = (json: unknown): boolean => {
    const exact = history.exact(json);
    return exact === undefined || !rangeContains(inputRange, exact);
  };
  for (const row of roundsTable(history)) {
    for (const [id, value] of row.values) {
      if (!isStray(value)) continue;
      const heard = history.nodes.get(id)?.rounds[row.round]?.heard ?? [];
      const strays = heard.filter(([, json]) => isStray(json));
      const list = heard.map(([from, json]) => `${quote(json)} of ${from}`).join(', ');
      const whose =
        strays.length === 0 ? '' : `. The value of ${strays[0]?.[0]} is outside the range`;
      return `${finding.detail} It was computed from ${list}${whose}.`;
    }
  }
  return undefined;
}

/** The nodes with the lowest and the highest value of a round. */
function furthestApart(
  { nodes }: AgreementHistory,
  row: RoundRow | undefined,
): readonly (NodeHistory | undefined)[] {
  const sorted = [...(row?.exact ?? [])].toSorted(([, a], [, b]) => compare(a, b));
  return [sorted[0], sorted.at(-1)].map((end) => end && nodes.get(end[0]));
}

/** Compares what two nodes heard in a round, naming senders that told them different values or reached only one. */
function compareHeard(
  history: AgreementHistory,
  a: NodeHistory,
  b: NodeHistory,
  round: number,
): string {
  const [left, right] = [heardFor(a, round), heardFor(b, round)];
  if (left === undefined || right === undefined) return 'They held their inputs.';
  return (
    `For round ${round} ${a.id} used ${listOf(left)}, and ${b.id} used ${listOf(right)}` +
    `${describeDifference(history, left, right)}.`
  );
}

type Heard = RoundFact['heard'];

function heardFor(node: NodeHistory, round: number): Heard | undefined {
  const heard = node.rounds.find((fact) => fact.round === round)?.heard;
  return heard === undefined || heard.length === 0 ? undefined : heard;
}

/** A sender listed twice is the node itself, whose value replaces missing ones. */
function listOf(heard: Heard): string {
  const times = new Map<string, number>();
  for (const [from] of heard) times.set(from, (times.get(from) ?? 0) + 1);
  return [...new Map(heard)]
    .toSorted(([x], [y]) => compareNodeIds(x, y))
    .map(([from, value]) => {
      const more = (times.get(from) ?? 1) - 1;
      return `${quote(value)} of ${from}${more === 0 ? '' : ` (and in place of ${more} not heard)`}`;
    })
    .join(', ');
}

function describeDifference({ nodes }: AgreementHistory, left: Heard, right: Heard): string {
  const other = new Map(right);
  const twoFaced = left.filter(([from, value]) => {
    const claim = other.get(from);
    return claim !== undefined && quote(claim) !== quote(value);
  });
  const liars = twoFaced.map(([from]) => from).filter((id) => nodes.get(id)?.byzantine === true);
  if (liars.length > 0) return `; ${names([...new Set(liars)])} told them different things`;
  const shared = left.filter(([from]) => other.has(from));
  return shared.length === 0 ? '; they heard nobody in common' : '';
}
