/** Formats an agreement run's progress lines, its one-sentence outcome, and the summaries of its nodes and graph. */
import type { KindView } from '../../../experiment/kind.ts';
import { isSequence } from '../../../experiment/schema/sections/topology.ts';
import { drawProgress } from './picture.ts';
import { AgreementProgress, headline } from './progress.ts';
import { agreementFigures } from './figures.ts';
import { compare, toNumber, type Rational, fromText, ZERO } from '../../../core/rational.ts';
import { exactReader, spread, epsilonOf } from '../../../algorithms/agreement/spread.ts';
import { count, joinWords } from '../../../core/wording.ts';
import { formatRoundedUp, shortestBetween, formatShort } from '../../../core/rounding.ts';
import { exactRangeOf } from '../../../algorithms/agreement/range.ts';
import type { AgreementResult, NodeResult, RoundResult } from '../result.ts';
import { resultResolution } from './resolution.ts';
import { describeTolerance } from './tolerance.ts';
import { digitsFor } from '../../../core/digits.ts';
import { ownField, type Json } from '../../../core/json.ts';
import { truncate, hangingIndent } from '../../../experiment/view/text.ts';
import { type AgreementConfig, uncheckedRange } from '../schema.ts';
import type { RunEvent } from '../../../experiment/run-event.ts';
import { phaseLines } from '../../../experiment/view/run-progress.ts';
import { AGREEMENT_FACTS } from '../../../algorithms/agreement/facts.ts';
import { namesOrCount } from '../../../experiment/view/fault-text.ts';
import type { NodeId } from '../../../core/ids.ts';
import { NODES_SHOWN, shareOf, titledLines } from '../../outcome-text.ts';
import { verdictOfCheck } from '../../../checkers/check.ts';

function summaryOf(result: AgreementResult): string {
  const { config } = result;
  const caveat = config.experiment === 'agreement' ? uncheckedRange(config) : undefined;
  return [agreementSentence(result), caveat ?? []].flat().join('; ');
}

/** Summarizes the outcome in one sentence. It says "agreed" only if the `epsilon-agreement` check passed. */
function agreementSentence(result: AgreementResult): string {
  const { nodes, rounds, checks, config } = result;
  const read = exactReader(
    config.experiment === 'agreement' ? config.agreement.arithmetic : 'float',
  );
  const honest = nodes.filter(({ fate }) => fate !== 'byzantine');
  const [only, ...others] = honest;
  if (only !== undefined && others.length === 0 && nodes.length > 1) {
    return `Only ${only.id} is honest, so there is no other honest node to agree with`;
  }
  const exact = (of: (node: NodeResult) => unknown): readonly Rational[] =>
    honest.flatMap((node) => read(of(node)) ?? []);
  const decisions = exact(({ decision }) => decision);
  const range = exactRangeOf(decisions);
  if (range === undefined) return undecidedSentence(nodes, rounds, read);
  const who = shareOf(decisions.length, nodes.length);
  const apart = toNumber(spread(decisions));
  const value = shortestBetween(
    toNumber(range.low),
    toNumber(range.high),
    resultResolution(nodes, config),
  );
  const inputs =
    verdictOfCheck(checks, 'validity') === 'fail'
      ? exactRangeOf(exact(({ input }) => input))
      : undefined;
  const strays =
    inputs !== undefined &&
    (compare(range.low, inputs.low) < 0 || compare(range.high, inputs.high) > 0);
  const failed = checks.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name);
  const noun = failed.length === 1 ? 'check' : 'checks';
  const but = failed.length === 0 ? '' : `, but the ${joinWords(failed)} ${noun} failed`;
  const where = `${strays ? ', which is outside the range of honest inputs' : but}${failuresText(result)}`;
  const stop = config.experiment === 'agreement' ? config.agreement.stop : undefined;
  if (typeof stop === 'object')
    return `After ${count(stop.after, 'round')}, the spread across ${count(decisions.length, 'node')} is ${formatShort(apart, 2)}${but}${failuresText(result)}`;
  if (decisions.length === 1) return `${who} decided ${value}${where}`;
  const within = apart === 0 ? '' : ` to within ${formatRoundedUp(apart)}`;
  if (verdictOfCheck(checks, 'epsilon-agreement') !== 'pass') {
    // Only report disagreement if the recorded decisions really differ by more than epsilon. The check can also be
    // inconclusive because some decisions are missing.
    const epsilon = config.experiment === 'agreement' ? epsilonOf(config.agreement) : ZERO;
    return compare(spread(decisions), epsilon) <= 0
      ? `${who} decided ${value}${within}${where}`
      : `No agreement: the ${decisions.length} decisions differ by ${formatShort(apart, 2)}${strays ? ', and some are outside the range of honest inputs' : ''}${failuresText(result)}`;
  }
  return `${who} agreed on ${value}${within}${where}`;
}

/** Describes the spread of the survivors' values in the last round that every survivor reached. */
function undecidedSentence(
  nodes: readonly NodeResult[],
  rounds: readonly RoundResult[],
  read: (value: unknown) => Rational | undefined,
): string {
  const survivors = nodes.filter(({ fate }) => fate === 'correct');
  const last = Math.min(...survivors.map(({ round }) => round ?? 0));
  // If some nodes fell more than one round behind, name them instead of reporting the spread of an old round.
  const behind = survivors.filter(({ round }) => (round ?? 0) === last).map(({ id }) => id);
  if (behind.length < survivors.length && survivors.some(({ round }) => (round ?? 0) > last + 1)) {
    return `No node decided, and ${namesOrCount(behind)} never got past round ${last}`;
  }
  const row = rounds.find(({ round }) => round === last);
  const values = survivors.flatMap(({ id }) => read(row && ownField(row.values, id)) ?? []);
  if (row === undefined || values.length < 2) return 'No node decided';
  const fates = new Set(nodes.map(({ fate }) => fate));
  const kind = fates.has('byzantine')
    ? 'honest node'
    : fates.has('crashed')
      ? 'surviving node'
      : 'node';
  const who = `the ${count(survivors.length, kind)}`;
  const after = `after ${count(last, 'round')}`;
  const apart = toNumber(spread(values));
  return apart === 0
    ? `No node decided, even though ${who} had the same value ${after}`
    : `No agreement: ${after}, ${who} are still ${formatShort(apart, 2)} apart`;
}

/** Formats the number of faulty nodes as a suffix, such as ` (2 crashed)`. */
function failuresText({ nodes, faults }: AgreementResult): string {
  const isTruthful = (id: NodeId): boolean =>
    faults.some(({ node, lies }) => node === id && lies === 0);
  const lied = nodes.filter(({ id, fate }) => fate === 'byzantine' && !isTruthful(id)).length;
  const omitted = nodes.filter(({ omits }) => omits).length;
  // Don't count nodes that decided before they crashed, because the summary already counts them as decided.
  const crashed = nodes.filter(({ fate, decision }) => fate === 'crashed' && decision === null);
  const parts = [
    ...(crashed.length === 0 ? [] : [`${crashed.length} crashed`]),
    ...(lied === 0 ? [] : [`${lied} ${lied === 1 ? 'was' : 'were'} Byzantine`]),
    ...(omitted === 0 ? [] : [`${count(omitted, 'node')} omitted messages`]),
  ];
  return parts.length === 0 ? '' : ` (${joinWords(parts)})`;
}

/** The length of the longest value that's shown in full. */
const VALUE_CHARS_MAX = 12;

/** The number of digits to show for a long value, unless more are needed to show a difference of epsilon. */
const DIGITS = 7;

function graphLines({ graph, config }: AgreementResult, width: number): string[] {
  if (graph === undefined) return [];
  const { edges, leastHeard, diameter, robustness } = graph;
  const reach =
    diameter === null ? "Some nodes can't reach all the others." : `The diameter is ${diameter}.`;
  const robust = robustness === undefined ? '' : ` and is ${robustness}-robust`;
  const isChanging = config.experiment === 'agreement' && isSequence(config.agreement.topology);
  const { edgeProbability = 1 } = config.experiment === 'agreement' ? config.agreement : {};
  const failures =
    edgeProbability < 1
      ? ` In each round, an edge is present with probability ${edgeProbability}.`
      : '';
  const text = `The ${isChanging ? 'union of the graphs' : 'graph'} has ${count(edges, 'directed edge')}${robust}. Each node receives from at least ${count(leastHeard, 'neighbor')}. ${reach}${failures}`;
  return titledLines([['Graph:', text]], width);
}

function nodeLines({ nodes, config }: AgreementResult, width: number): string[] {
  if (nodes.length > NODES_SHOWN) {
    const decided = nodes.filter(({ decision }) => decision !== null).length;
    const text = `${decided} of ${nodes.length} nodes decided. See result.json for the full list.`;
    return titledLines([['Nodes:', text]], width);
  }
  const apart = resultResolution(nodes, config);
  const shown = (json: Json): string => valueText(json, apart);
  const idWidth = Math.max(...nodes.map(({ id }) => id.length));
  const inputWidth = Math.max(...nodes.map(({ input }) => shown(input).length));
  return nodes.flatMap((node) => {
    const title = `  ${node.id.padEnd(idWidth)}  ${shown(node.input).padStart(inputWidth)}  `;
    return hangingIndent(title, endOf(node, shown), width);
  });
}

function endOf({ fate, decision, round }: NodeResult, shown: (json: Json) => string): string {
  if (fate === 'byzantine') return 'Byzantine';
  const crashed = fate === 'crashed' ? ', then crashed' : '';
  if (decision !== null) return `decided ${shown(decision)} in round ${round}${crashed}`;
  if (fate === 'crashed')
    return round === null ? 'crashed at startup' : `crashed in round ${round}`;
  return round === null ? 'never started a round' : `hadn't decided by round ${round}`;
}

/** Shows short exact values in full, and longer ones as rounded decimals. */
function valueText(json: Json, apart: number): string {
  const rounded = (one: number): string => formatShort(one, digitsFor(one, apart, DIGITS));
  if (typeof json === 'number') return rounded(json);
  const value = typeof json === 'string' ? json : JSON.stringify(json);
  if (value.length <= VALUE_CHARS_MAX) return value;
  const exact = fromText(value);
  return exact === undefined ? truncate(value, VALUE_CHARS_MAX) : rounded(toNumber(exact));
}

/** Produces plain-text progress for a pipe or a file. Each step gets one line, which is printed only once. */
export class PlainLines {
  readonly #progress: AgreementProgress;
  readonly description: string;
  #nextRound = 0;
  #events = 0;

  constructor(config: AgreementConfig, seed: number) {
    this.#progress = new AgreementProgress(config);
    this.description = headline(config, seed);
  }

  observe(event: RunEvent): string[] {
    const progress = this.#progress;
    progress.observe(event);
    if (event.kind !== 'record') return phaseLines(event);
    // A crash can complete several rounds at once. The next record says if the run stops in one of them.
    if (event.record.kind === 'crash' || event.record.kind === 'gone') return this.#newEvents();
    return [...this.#newEvents(), ...this.#completeRounds(), ...stopLine(event)];
  }

  #newEvents(): string[] {
    const { events } = this.#progress;
    const fresh = events.slice(this.#events);
    this.#events = events.length;
    return fresh;
  }

  /** Reports each round as soon as no more nodes can reach it. */
  #completeRounds(): string[] {
    const lines: string[] = [];
    for (;;) {
      const round = this.#progress.round(this.#nextRound);
      if (round?.complete !== true) return lines;
      const nodes = count(round.reached, 'node');
      const apart = round.spread === 0 ? 0 : formatShort(round.spread, 4);
      lines.push(`Round ${round.round}: spread ${apart} across ${nodes}`);
      this.#nextRound += 1;
    }
  }
}

function stopLine({ record }: Extract<RunEvent, { kind: 'record' }>): string[] {
  const fact = record.kind === 'stop' ? AGREEMENT_FACTS.read(record) : undefined;
  if (fact?.kind !== 'stop') return [];
  return [`Converged in round ${fact.round}, telling nodes to decide`];
}

export const agreementView: KindView<'agreement'> = {
  lines: (config, seed) => new PlainLines(config, seed),
  picture: (config, seed) => {
    const progress = new AgreementProgress(config);
    return {
      observe: (event) => progress.observe(event),
      draw: (columns) => drawProgress(progress, { config, seed, columns }),
    };
  },
  outcomeLines: nodeLines,
  summary: summaryOf,
  figures: agreementFigures,
  extraLines: graphLines,
  tolerance: describeTolerance,
};
