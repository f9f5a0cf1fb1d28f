/** Generates the manual's tables of adversaries, and the full measurements that `main.ts` prints. */
import type { GraphRate } from '../../../pkg/algorithms/agreement/bounds/graph-rate.ts';
import { ALGORITHMS } from '../../../pkg/algorithms/agreement/models/registry.ts';
import { MODELS, type Model } from '../../../pkg/algorithms/agreement/plan.ts';
import { compare, toNumber, toText } from '../../../pkg/core/rational.ts';
import { capitalize } from '../../../pkg/core/wording.ts';
import { ADVERSARIES } from '../../../pkg/faults/adversaries/registry.ts';
import { table } from '../theory/table.ts';
import type { Cell, Column, Row } from './matrix.ts';

/**
 * @param rows The measurements from `allRows()`.
 * @returns the sections of `docs/reference/algorithms.md` on adversaries, by name.
 */
export function adversarySections(rows: readonly Row[]): Readonly<Record<string, string>> {
  return { attacks: attacksTable(rows) };
}


/** For each model, lists the adversaries that attain the proven contraction factor under every averaging rule. */
function attacksTable(rows: readonly Row[]): string {
  return table(
    ['Model', 'Attacks'],
    MODELS.map((model) => {
      const attacks = rows.filter((row) => {
        const cells = row.cells.filter(({ setting }) => setting.model === model);
        return cells.length > 0 && cells.every(attainsBound);
      });
      return [code(model), attacks.map(({ adversary }) => code(adversary)).join(', ') || 'None'];
    }),
  );
}

function attainsBound({ proven, factor }: Cell): boolean {
  return proven !== undefined && factor !== undefined && compare(factor, proven.factor) === 0;
}

const MEASUREMENTS_INTRO = `# Adversary measurements

These tables show how much each adversary slows down each built-in agreement algorithm, compared with the algorithm's proven contraction factor.

Each column is a model and an averaging rule. Each cell shows the largest fraction of the spread that remained after any one round, that is, spread(r + 1) / spread(r). A higher number means a stronger attack, and no run exceeds the proven factor.

| Cell | Meaning |
|---|---|
| = | The adversary attains the proven factor exactly. |
| 0 | The nodes agree exactly after one round, despite the attack. |
| – | The adversary doesn't apply to this algorithm. |

Each cell takes the higher result from two simulated runs. One run uses the worst-case inputs for the rule. The other uses random inputs and, in asynchronous models, random delays. Byzantine strategies control f nodes, and schedulers run without any faulty nodes.
`;

/** Maps each measurement table's heading to the note printed below it, in display order. */
const NOTES = {
  'Synchronous Byzantine faults': `In \`sync-byzantine\`, staying silent is as effective as the best forged value, because each node substitutes its own value for a missing one.

The \`sync-fca\` guarantee applies to a bound on the spread, so that column divides spread(r + 1) by the bound on spread(r).`,
  'Asynchronous Byzantine faults': `In \`async-witness\`, no Byzantine strategy comes close to the proven factor, because correct nodes relay every value. It takes a scheduler to attain it. For example, \`core-split\` does so by delaying the last step of some broadcasts.

In \`async-binary\`, all inputs are 0 or 1. \`async-delphi\` has a proven factor only for its weights, not for the values measured here.`,
  'Incomplete graphs': `These runs use a chord graph with offsets 1 to 4. On a graph, the guarantee covers several rounds together, so each cell measures the same number of rounds as the proven factor.`,
  Omissions: `Only the strategies that send correct values or nothing at all apply to this model.`,
  Crashes: `In \`sync-crash\`, the proven factor is for the worst possible first round. With \`mean\`, \`crash-ladder\` crashes all f nodes at once. With the other rules, it crashes one node per round.`,
} as const;

/** Chooses the table that a model belongs in. */
function sectionOf(model: Model): keyof typeof NOTES {
  const { tolerates, timing } = ALGORITHMS[model];
  if (model === 'sync-graph') return 'Incomplete graphs';
  if (tolerates === 'crashes') return 'Crashes';
  if (tolerates === 'omissions') return 'Omissions';
  return timing === 'synchronous'
    ? 'Synchronous Byzantine faults'
    : 'Asynchronous Byzantine faults';
}

/**
 * @param rows The measurements from `allRows()`.
 * @returns every measurement, as Markdown tables with notes.
 */
export function measurementsMarkdown(rows: readonly Row[]): string {
  const sections = Object.entries(NOTES).map(([heading, notes]) => {
    const measured = rows
      .map((row) => ({
        ...row,
        cells: row.cells.filter(({ setting }) => sectionOf(setting.model) === heading),
      }))
      .filter(({ cells }) => cells.some(({ factor }) => factor !== undefined));
    return `## ${heading}\n\n${matrix(measured)}\n\n${notes}\n`;
  });
  return [MEASUREMENTS_INTRO, ...sections].join('\n');
}

function matrix(rows: readonly Row[]): string {
  const columns: readonly Column[] = rows[0]?.cells ?? [];
  const names = new Set(ADVERSARIES.map(([name]) => name));
  return table(
    ['Adversary', ...columns.map(({ setting }) => `${code(setting.model)} ${code(setting.rule)}`)],
    [
      ['**Size (n, f)**', ...columns.map(({ setting: { n, f } }) => `${n}, ${f}`)],
      ['**Proven factor**', ...columns.map(({ proven }) => provenText(proven))],
      ...rows.map(({ adversary, cells }) => [
        names.has(adversary) ? code(adversary) : capitalize(adversary),
        ...cells.map(cellText),
      ]),
    ],
  );
}

function provenText(proven: GraphRate | undefined): string {
  if (proven === undefined) return 'None';
  const factor = toText(proven.factor);
  return proven.rounds === 1 ? factor : `${factor} in ${proven.rounds} rounds`;
}

function cellText(cell: Cell): string {
  const { factor, sound } = cell;
  if (factor === undefined) return '–';
  const text = attainsBound(cell) ? '=' : `${Number(toNumber(factor).toPrecision(2))}`;
  return sound ? text : `${text} (not all checks passed)`;
}

function code(name: string): string {
  return `\`${name}\``;
}
