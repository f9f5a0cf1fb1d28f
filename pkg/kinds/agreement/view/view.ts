/**
 * Presents an agreement run: progress lines, the outcome in one sentence, and a summary of the nodes and their
 * graph.
 */
import type { KindView } from '../../../experiment/kind.ts';
import { drawProgress } from './picture.ts';
import { AgreementProgress, headline } from './progress.ts';
import { agreementFigures } from './figures.ts';
import { compare, toNumber, type Rational, fromText, ZERO } from '../../../core/rational.ts';
import { exactReader, spread, epsilonOf } from '../../../algorithms/agreement/spread.ts';
import { count, joinWords } from '../../../core/wording.ts';
import { formatRoundedUp, shortestBetween, formatShort } from '../../../core/rounding.ts';
import { exactRangeOf } from '../checks/range.ts';
import type { AgreementResult, NodeResult, RoundResult } from '../result.ts';
import { resultResolution } from './resolution.ts';
import { digitsFor } from '../../../core/digits.ts';
import type { Json } from '../../../core/json.ts';
import { truncate, hangingIndent, formatSignificant } from '../../../experiment/view/text.ts';
import type { AgreementConfig } from '../schema.ts';
import type { RunEvent } from '../../../experiment/run-event.ts';
import { phaseLines } from '../../../experiment/view/run-progress.ts';
import { AGREEMENT_FACTS } from '../../../algorithms/agreement/facts.ts';
import { namesOrCount } from '../../../experiment/view/fault-text.ts';
import type { NodeId } from '../../../core/ids.ts';
import { NODES_SHOWN, shareOf, titledLines } from '../../outcome-text.ts';
import { verdictOfCheck } from '../../../checkers/check.ts';

/** The outcome in one sentence. It says "Agreed" only if the check found the decisions close enough. */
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
  const but = failed.length === 0 ? '' : `, but ${joinWords(failed)} failed`;
  const where = `${strays ? ', which is outside the range of the honest inputs' : but}${failuresText(result)}`;
  if (decisions.length === 1) return `${who} decided ${value}${where}`;
  const within = apart === 0 ? '' : `, to within ${formatRoundedUp(apart)}`;
  if (verdictOfCheck(checks, 'epsilon-agreement') !== 'pass') {
    // The check may be open only because some decisions are not known.
    const epsilon = config.experiment === 'agreement' ? epsilonOf(config.agreement) : ZERO;
    return compare(spread(decisions), epsilon) <= 0
      ? `${who} decided ${value}${within}${where}`
      : `No agreement: the decisions of ${count(decisions.length, 'node')} differ by ${formatShort(apart, 2)}${strays ? ', and some are outside the range of the honest inputs' : ''}${failuresText(result)}`;
  }
  return `${who} agreed on ${value}${within}${where}`;
}

/** Describes the spread of the survivors in the last round that all of them reached. */
function undecidedSentence(
  nodes: readonly NodeResult[],
  rounds: readonly RoundResult[],
  read: (value: unknown) => Rational | undefined,
): string {
  const survivors = nodes.filter(({ fate }) => fate === 'correct');
  const last = Math.min(...survivors.map(({ round }) => round ?? 0));
  // One node that stands still must not hide how far the others have come.
  const behind = survivors.filter(({ round }) => (round ?? 0) === last).map(({ id }) => id);
  if (behind.length < survivors.length && survivors.some(({ round }) => (round ?? 0) > last + 1)) {
    return `No node decided; ${namesOrCount(behind)} got no further than round ${last}`;
  }
  const row = rounds.find(({ round }) => round === last);
  const values = survivors.flatMap(({ id }) => read(row?.values[id]) ?? []);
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
    ? `No node decided, though ${after} ${who} hold the same value`
    : `No agreement: ${after}, ${who} still differ by ${formatShort(apart, 2)}`;
}

/** `; 2 crashed and 1 lied` */
function failuresText({ nodes, faults }: AgreementResult): string {
  const isTruthful = (id: NodeId): boolean =>
    faults.some(({ node, lies }) => node === id && lies === 0);
  const lied = nodes.filter(({ id, fate }) => fate === 'byzantine' && !isTruthful(id)).length;
  const omitted = nodes.filter(({ omits }) => omits).length;
  // A node that decided before it crashed counts as decided.
  const crashed = nodes.filter(({ fate, decision }) => fate === 'crashed' && decision === null);
  const parts = [
    ...(crashed.length === 0 ? [] : [`${crashed.length} crashed`]),
    ...(lied === 0 ? [] : [`${lied} lied`]),
    ...(omitted === 0 ? [] : [`${omitted} omitted messages`]),
  ];
  return parts.length === 0 ? '' : `; ${parts.join(' and ')}`;
}

/** The longest value that is shown in full. */
const VALUE_CHARS_MAX = 12;

/** Digits shown for longer values, unless epsilon needs more. */
const DIGITS = 7;

function graphLines({ graph }: AgreementResult, width: number): string[] {
  if (graph === undefined) return [];
  const { edges, leastHeard, diameter, robustness } = graph;
  const reach =
    diameter === null ? 'Some nodes cannot reach all others.' : `Its diameter is ${diameter}.`;
  const robust = robustness === undefined ? '' : ` and is ${robustness}-robust`;
  const text = `The graph has ${count(edges, 'directed edge')}${robust}. Each node hears at least ${count(leastHeard, 'other', 'others')}. ${reach}`;
  return titledLines([['graph', text]], width);
}

function nodeLines({ nodes, config }: AgreementResult, width: number): string[] {
  if (nodes.length > NODES_SHOWN) {
    const decided = nodes.filter(({ decision }) => decision !== null).length;
    const text = `${decided} of ${nodes.length} nodes decided. result.json lists all of them.`;
    return titledLines([['nodes', text]], width);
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
  if (fate === 'byzantine') return 'lied';
  const crashed = fate === 'crashed' ? ', then crashed' : '';
  if (decision !== null) return `decided ${shown(decision)} in round ${round}${crashed}`;
  if (fate === 'crashed') return round === null ? 'crashed at once' : `crashed in round ${round}`;
  return round === null ? 'did not begin a round' : `had not decided by round ${round}`;
}

/** Exact values are shown in full while they are short, and else as decimals. */
function valueText(json: Json, apart: number): string {
  const rounded = (one: number): string => formatSignificant(one, digitsFor(one, apart, DIGITS));
  if (typeof json === 'number') return rounded(json);
  const value = typeof json === 'string' ? json : JSON.stringify(json);
  if (value.length <= VALUE_CHARS_MAX) return value;
  const exact = fromText(value);
  return exact === undefined ? truncate(value, VALUE_CHARS_MAX) : rounded(toNumber(exact));
}

/** The lines of a run for a pipe or a file: one per step, none twice. */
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
    return [...this.#newEvents(), ...this.#completeRounds(), ...stopLine(event)];
  }

  #newEvents(): string[] {
    const { events } = this.#progress;
    const fresh = events.slice(this.#events);
    this.#events = events.length;
    return fresh;
  }

  /** A round is reported once no other node will reach it. */
  #completeRounds(): string[] {
    const lines: string[] = [];
    for (;;) {
      const round = this.#progress.round(this.#nextRound);
      if (round?.complete !== true) return lines;
      const values = `the values of ${count(round.reached, 'node')}`;
      lines.push(
        round.spread === 0
          ? `round ${round.round}: ${values} are equal`
          : `round ${round.round}: ${values} are ${formatSignificant(round.spread, 4)} apart`,
      );
      this.#nextRound += 1;
    }
  }
}

function stopLine({ record }: Extract<RunEvent, { kind: 'record' }>): string[] {
  const fact = record.kind === 'stop' ? AGREEMENT_FACTS.read(record) : undefined;
  if (fact?.kind !== 'stop') return [];
  return [
    `round ${fact.round}: the values of the living nodes are within epsilon, so the master tells all to decide`,
  ];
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
  summary: agreementSentence,
  figures: agreementFigures,
  extraLines: graphLines,
};
