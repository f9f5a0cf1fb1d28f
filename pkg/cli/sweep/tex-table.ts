/** Formats a sweep as a LaTeX table, with a row for each combination and a mean and its interval for each metric. */
import type { CellReport, SweepReport } from '../../lab/sweep/formats.ts';
import { capitalize, count } from '../../core/wording.ts';
import { axisTitle } from '../../report/draw/axes.ts';
import type { FigureArguments } from '../options/figure-options.ts';
import { UsageError } from '../shell/command.ts';
import { flawsOf, missingNoteOf, partialNoteOf } from './caveats.ts';
import { type Estimate, namedMeasure, parseLabelOptions } from './plots.ts';
import { labelsIn, selectCells, sweptFields } from './swept-fields.ts';
import { metricText } from './table.ts';

/**
 * @returns the file's lines.
 * @throws {UsageError} if the options name no metric, or something that isn't in the sweep.
 */
export function texTable(
  report: SweepReport,
  { y: names = [], only = [], label }: FigureArguments,
): readonly string[] {
  if (names.length === 0)
    throw new UsageError('Choose the metrics for --to tex, as in --y rounds --y sent.');
  if (names.some((name) => name === 'spread' || name === 'variance'))
    throw new UsageError("A table can't show a curve. Use --to svg.");
  const cells = selectCells(report.cells, only);
  const fields = sweptFields(report.cells, parseLabelOptions({ label }, report.cells)).filter(
    (field) => labelsIn(cells, field).length > 1,
  );
  // Only what the user typed in `--label` can be math, so a dollar sign in the data stays text.
  const typed = String(label).match(MATH) ?? [];
  const withMath = (text: string): string =>
    text.replaceAll(new RegExp(`${MATH.source}|[^]`, 'gu'), (part) =>
      typed.some((math) => math === part) ? part : escapeTex(part),
    );
  const measures = names.map((name) => namedMeasure(report, name));
  const notesOf = (cell: CellReport): readonly string[] => [
    ...new Set([
      ...flawsOf([cell]),
      ...(cell.runs < report.repeat ? [`only ${cell.runs} of ${report.repeat} runs`] : []),
      ...measures.flatMap(({ key, name }) =>
        [...missingNoteOf([cell], key), ...partialNoteOf([cell], key)].map(
          (note) => `${name}: ${note}`,
        ),
      ),
    ]),
  ];
  const hasNotes = cells.some((cell) => notesOf(cell).length > 0);
  const row = (settings: readonly string[], metrics: readonly string[], note: string): string =>
    `${[...settings, ...metrics, ...(hasNotes ? [escapeTex(note)] : [])].join(' & ')} \\\\`;
  const alignments = fields.map(({ numberOf }) => (numberOf === undefined ? 'l' : 'r'));
  const heads = measures.map(({ of }) =>
    cells.every((cell) => of(cell).worst !== undefined) ? ['Worst case'] : ['Mean', '95\\% CI'],
  );
  const first = (i: number): number => fields.length + heads.slice(0, i).flat().length + 1;
  return [
    '% This table needs \\usepackage{booktabs}.',
    `% Each row summarizes ${count(report.repeat, 'run')}, from seed ${report.seed}.`,
    `\\begin{tabular}{${alignments.join('')}${heads.map(({ length }) => 'rc'.slice(0, length)).join('')}${hasNotes ? 'l' : ''}}`,
    '\\toprule',
    row(
      fields.map(() => ''),
      measures.map(
        (it, i) => `\\multicolumn{${heads[i]?.length}}{c}{${escapeTex(capitalize(axisTitle(it)))}}`,
      ),
      '',
    ),
    measures.map((_, i) => `\\cmidrule(lr){${first(i)}-${first(i + 1) - 1}}`).join(' '),
    row(
      fields.map((field) => withMath(axisTitle({ ...field, name: field.symbol }))),
      heads.flat(),
      'Notes',
    ),
    '\\midrule',
    ...cells.map((cell) =>
      row(
        fields.map(({ labelOf }) => withMath(labelOf(cell))),
        measures.flatMap(({ of }, i) => estimateCells(of(cell)).slice(0, heads[i]?.length)),
        notesOf(cell).join('; '),
      ),
    ),
    '\\bottomrule',
    '\\end{tabular}',
  ].map((line) => `${line}\n`);
}

/** Rounds to the second digit of the interval's width, so that its ends differ. An exact value gets six digits, and any other at least two. */
function estimateCells({ value, interval, worst }: Estimate): readonly string[] {
  if (worst === 'unbounded') return [worst, '--'];
  if (worst !== undefined)
    return [`$\\geq ${numberTex(Number(metricText(worst)), undefined)}$`, '--'];
  if (value === null) return ['--', '--'];
  const [low, high] = interval ?? [value, value];
  const place = low < high ? powerOf(high - low) - 1 : undefined;
  const text = (number: number): string => numberTex(number, place);
  return [`$${text(value)}$`, interval === null ? '--' : `$[${text(low)},\\ ${text(high)}]$`];
}

function powerOf(number: number): number {
  return number === 0 ? 0 : Math.floor(Math.log10(Math.abs(number)));
}

/** @param place The power of ten of the last digit to show. */
function numberTex(number: number, place: number | undefined): string {
  const power = powerOf(number);
  if (power < -4 || power > 8) {
    const digits = Math.min(15, Math.max(0, place === undefined ? 3 : Math.max(1, power - place)));
    return number.toExponential(digits).replace(/e\+?(.*)/, ' \\times 10^{$1}');
  }
  const decimals = Math.min(
    20,
    Math.max(0, place === undefined ? 5 - power : Math.max(-place, 1 - power)),
  );
  const minimumFractionDigits = place === undefined || number === 0 ? 0 : decimals;
  return number
    .toLocaleString('en', { minimumFractionDigits, maximumFractionDigits: decimals })
    .replaceAll(',', '{,}');
}

const COMMANDS: Readonly<Record<string, string>> = {
  '\\': '\\textbackslash{}',
  '~': '\\textasciitilde{}',
  '^': '\\textasciicircum{}',
  '<': '\\textless{}',
  '>': '\\textgreater{}',
  '|': '\\textbar{}',
  // At the start of a row, these would be options of the line break.
  '[': '{[}',
  '*': '{*}',
  '\n': ' ',
};

/** The symbols that pdfLaTeX can't read, but that math mode has. */
const SYMBOLS = new Map(
  `αalpha βbeta γgamma δdelta εvarepsilon ζzeta ηeta θtheta κkappa λlambda μmu νnu ξxi πpi ρrho σsigma τtau φphi χchi
  ψpsi ωomega ΓGamma ΔDelta ΘTheta ΛLambda ΠPi ΣSigma ΦPhi ΨPsi ΩOmega ≤leq ≥geq ≠neq ≈approx ∞infty √surd`
    .split(/\s+/)
    .map((word) => [word.charAt(0), `$\\${word.slice(1)}$`]),
);

const MATH = /\$[^$]+\$/g;

function escapeTex(text: string): string {
  return text.replaceAll(
    /[^]/gu,
    (char) => COMMANDS[char] ?? SYMBOLS.get(char) ?? char.replace(/[#$%&_{}]/, '\\$&'),
  );
}
