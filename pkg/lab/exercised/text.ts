/** Says what one run has exercised, and what many have. */
import { count, formatInteger, joinWords, capitalize, wasOrWere } from '../../core/wording.ts';
import type { Exercised } from '../../experiment/common-result.ts';
import { FAULT_KIND_INFO, FAULT_KINDS } from './fault-kinds.ts';
import type { Gap } from './gaps.ts';
import { runCount, type Totals } from './tally.ts';
import type { TableFigure } from '../../report/page.ts';
import { groupBy } from '../../core/maps.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';

/** `Tested with 2 partitions. Planned, but without effect: 1 partition.` Undefined for a run without faults. */
export function exercisedSentence({ faults }: Exercised): string | undefined {
  const [tested, idle, missed]: [string[], string[], string[]] = [[], [], []];
  for (const kind of FAULT_KINDS) {
    const { planned = 0, began = 0, effective = 0 } = faults[kind] ?? {};
    const { one, many } = FAULT_KIND_INFO[kind];
    const add = (part: string[], number: number): void => {
      // Without a number, a kind can stand in one part only.
      if (number === 0 || (one === undefined && part !== tested && effective > 0)) return;
      part.push(one === undefined ? many : count(number, one, many));
    };
    add(tested, effective);
    if (kind !== 'restart') add(idle, began - effective);
    add(missed, planned - began);
  }
  const unfinished = (faults.restart?.began ?? 0) - (faults.restart?.effective ?? 0);
  const sentences = [
    tested.length > 0 && `Tested with ${joinWords(tested)}.`,
    idle.length > 0 && `Planned, but without effect: ${joinWords(idle)}.`,
    unfinished !== 0 &&
      `${count(unfinished, 'restart')} outlasted the run, or overlapped another crash or restart.`,
    missed.length > 0 && `Didn't happen before the run ended: ${joinWords(missed)}.`,
  ].filter((sentence) => sentence !== false);
  return sentences.length === 0 ? undefined : sentences.join(' ');
}

/** A warning for a run that asked for random faults, but whose seed chose none. */
export function unusedRandomSentence(
  { faults: given }: ExperimentConfig,
  { faults: resolved }: ExperimentConfig,
): string | undefined {
  const isUnused =
    'random' in given &&
    given.random !== undefined &&
    resolved.schedule.length === given.schedule.length;
  return isUnused ? 'This seed chose none of the faults in faults.random.' : undefined;
}

/** One statement about what a search or a sweep tested. The terminal prints it as a line, and a report as a table row. */
export type TestedRow = readonly [label: string, text: string];

export function testedLine([label, text]: TestedRow): string {
  return label === '' ? text : `${label}: ${text}`;
}

/** One row for each kind of fault and each `sometimes` condition, and for the checks that ran. */
export function totalsRows(totals: Totals): readonly TestedRow[] {
  const { exercised, seen, unreported } = totals;
  const runs = runCount(totals) - unreported;
  const share = (number: number, of = runs): string =>
    `in ${formatInteger(number)} of ${count(of, 'run')}`;
  const faults = FAULT_KINDS.flatMap((kind): TestedRow[] => {
    const { began = 0, effective } = exercised.faults[kind] ?? {};
    if (effective === undefined) return [];
    const isIdleTold = began > effective && FAULT_KIND_INFO[kind].one !== undefined;
    const lack = kind === 'restart' ? 'no node came back' : 'without effect';
    const idle = isIdleTold ? `; ${lack} in ${formatInteger(began - effective)} more` : '';
    return [[FAULT_KIND_INFO[kind].many, `${share(effective)}${idle}`]];
  });
  const checksByRuns = groupBy(Object.entries(exercised.checks), ([, made]) => made);
  const checks = [...checksByRuns]
    .toSorted(([a], [b]) => b - a)
    .map(([made, same]): TestedRow => [
      `checked ${made === runs ? 'in every run' : made === 0 ? 'in no run' : share(made)}`,
      same.map(([name]) => name).join(', '),
    ]);
  const rows = [
    ...faults,
    ...Object.entries(seen).map(([name, times]): TestedRow => [
      name,
      share(times, runCount(totals)),
    ]),
    ...checks,
  ];
  if (totals.vacuous > 0) {
    rows.push([
      'tested too little',
      'runs in which no scheduled fault began, a liar told no lie, or the check of --check did not apply',
    ]);
  }
  if (unreported > 0) {
    rows.push([
      '',
      `An earlier version made ${count(unreported, 'run')}, and did not record what they tested, or with which code.`,
    ]);
  }
  return rows;
}

/** `No run had partitions. They began, but ...` */
export function gapLine({ what, advice }: Gap): string {
  return `${what.startsWith('faults.') ? what : capitalize(what)}. ${advice}`;
}

interface Circumstances {
  readonly gaps: readonly Gap[];
  /** How many runs were not made. */
  readonly missing?: number;
  /** The only check that counted. */
  readonly check?: string | undefined;
  /** Such as ` of part 3/8`. */
  readonly scope?: string;
}

/** The outcome of runs of which none failed, in one sentence. */
export function passedSentence(
  totals: Totals,
  { gaps: [gap], missing = 0, check, scope = '' }: Circumstances,
): string {
  const { tally, vacuous } = totals;
  const runs = runCount(totals);
  const open = tally.unknown - vacuous;
  const which = check === undefined ? '' : ` the check ${check}`;
  const [passed, none] = [`passed${which}`, `No run${scope} failed${which}`];
  const all = `${runs === 1 ? 'The only run' : `All ${count(runs, 'run')}`}${scope} ${passed}`;
  const some = `${formatInteger(tally.pass)} of ${count(runs, 'run')}${scope} ${passed}`;
  if (open > 0) return `${none}, but ${open} of ${runs} could not be judged.`;
  if (missing > 0)
    return `${vacuous === 0 ? all : some}, and ${missing} ${wasOrWere(missing)} not tried.`;
  if (
    check !== undefined &&
    runs > 0 &&
    (totals.exercised.checks[check] ?? totals.unreported) === 0
  )
    return `The check ${check} was made in none of ${count(runs, 'run')}.`;
  if (gap !== undefined) return `${none}, but ${gap.what}.`;
  if (vacuous === 0) return `${all}.`;
  return tally.pass === 0
    ? `${none}, but all tested too little.`
    : `${some}; ${vacuous === 1 ? 'the other one' : `the other ${formatInteger(vacuous)}`} tested too little.`;
}

/** Shows the rows as a table in a report. */
export function testedFigures(rows: readonly TestedRow[]): readonly TableFigure[] {
  if (rows.length === 0) return [];
  const caption = 'A fault counts in a run if it began there and had an effect.';
  return [
    { kind: 'table', title: 'What the runs tested', caption, columns: ['what', 'how far'], rows },
  ];
}

/** `7 passed, 33 tested too little, 0 unknown, 0 failed` */
export function tallyText({ tally, vacuous }: Pick<Totals, 'tally' | 'vacuous'>): string {
  const untested = vacuous === 0 ? '' : `${vacuous} tested too little, `;
  return `${tally.pass} passed, ${untested}${tally.unknown - vacuous} unknown, ${tally.fail} failed`;
}
