/**
 * Reading a generated file must return the original numbers or throw a clear error, regardless of the file's layout and
 * even if it's corrupted.
 */
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { graphIn } from '../../../../pkg/config/graphs/read-graph.ts';
import { columnIn } from '../../../../pkg/config/tables/column.ts';
import { matrixIn } from '../../../../pkg/config/tables/matrix.ts';
import { DataFileError, AmbiguousFileError } from '../../../../pkg/config/tables/readings.ts';
import { quickOrLong } from '../../../support/effort.ts';
import { exportGraph, exportTable, type Export } from '../../../support/tables/exports.ts';
import { generateMatrix, generateTable } from '../../../support/tables/generate.ts';

const FILES = quickOrLong(500, 50_000);

interface Trial {
  readonly text: string;
  readonly isDamaged: boolean;
  readonly numbers: unknown;
  readonly read: () => unknown;
}

function numbersTrial(seed: number, use: 'delays' | 'weights'): Trial {
  const file = generateMatrix(seed, use);
  return {
    ...file,
    // A damaged delay may be read as a gap, which is rejected later if its link is in use.
    read: () =>
      matrixIn(file.text, use, {}).entries.map((row, i) =>
        row.map((cell, j) =>
          cell === '' && file.isDamaged ? file.numbers[i]?.[j] : Number.parseFloat(cell),
        ),
      ),
  };
}

const TRIALS: Readonly<Record<string, (seed: number) => Trial>> = {
  inputs(seed) {
    const file = generateTable(seed);
    return { ...file, read: () => columnIn(file.text, file.selection).values };
  },
  delays: (seed) => numbersTrial(seed, 'delays'),
  weights: (seed) => numbersTrial(seed, 'weights'),
  'a graph'(seed) {
    const file = generateMatrix(seed, 'graph');
    const read = () => {
      const { names, edges } = graphIn(file.text, 'graph.txt', {});
      const links = new Set(edges.flatMap(({ from, to }) => [`${from} ${to}`, `${to} ${from}`]));
      return names.map((_, i) => names.map((__, j) => links.has(`${i} ${j}`)));
    };
    return { ...file, numbers: file.numbers.map((row) => row.map(Boolean)), read };
  },
};

describe('a generated data file @slow', () => {
  for (const [use, trialOf] of Object.entries(TRIALS)) {
    it(`is never misread when loaded as ${use}, and is usually accepted if it's intact`, () => {
      const misread: string[] = [];
      let [intact, accepted] = [0, 0];
      for (let seed = 1; seed <= FILES; seed++) {
        const { text, numbers, isDamaged, read } = trialOf(seed);
        if (!isDamaged) intact++;
        try {
          const result = read();
          if (!isDamaged) accepted++;
          if (!isDeepStrictEqual(result, numbers))
            misread.push(`seed ${seed}:\n${text}was read as ${JSON.stringify(result)}`);
        } catch (error) {
          if (!(error instanceof DataFileError)) throw error;
          expect(error.message, text).to.match(
            /^Line \d+ |^On line \d+, |\{file: |^The \w+ has \d+ |^The matrix isn't square: /,
          );
          expect(error.message).to.have.length.below(400);
        }
      }
      expect(misread, misread.slice(0, 3).join('\n')).to.have.length(0);
      expect(accepted / intact).to.be.above(0.85);
    });
  }
});

/**
 * Reads a file as a user would: whenever an error suggests a setting, it retries with that setting's correct value for
 * the file.
 * @returns the result, and whether any settings were needed.
 */
function readWithAdvice(file: Export, answers: object, read: (settings: object) => unknown) {
  const known = Object.entries({
    header: file.names !== undefined,
    rowLabels: file.hasLabels,
    ...answers,
  });
  for (let settings = {}; ;) {
    try {
      return { result: read(settings), wasAsked: Object.keys(settings).length > 0 };
    } catch (error) {
      if (!(error instanceof DataFileError)) throw error;
      // None of these files lists neighbors, so the advice for that case doesn't apply.
      const message = error.message.replace(/If each line lists .*?(?=If not)/, '');
      const given = settings;
      const answer = known.find(([key]) => !(key in given) && message.includes(`${key}: `));
      if (answer === undefined) expect.fail(`No setting helps with\n${file.text}${message}`);
      settings = { ...settings, [answer[0]]: answer[1] };
    }
  }
}

const pairs = (edges: readonly (readonly (string | undefined)[])[]) =>
  [
    ...new Set(
      edges.map((edge) => edge.toSorted((a = '', b = '') => a.localeCompare(b)).join(' ')),
    ),
  ].toSorted();

describe('a file from R, pandas, or NumPy @slow', () => {
  const EXPORTS = quickOrLong(400, 30_000);

  it("yields the selected column's values, either directly or after applying the settings that errors suggest", () => {
    let asked = 0;
    for (let seed = 1; seed <= EXPORTS; seed++) {
      const file = exportTable(seed);
      // Skip files whose last row contains only the value. That row looks like a total, and no setting overrides that.
      if (/\n[,;\t]*[\d.]+[,;\t]*\n$/.test(file.text)) continue;
      // Skip headerless files that start with an empty cell. A first row such as `,448,77` is indistinguishable from a
      // numeric header in a table with row labels.
      if (file.names === undefined && /^[,;\t]/.test(file.text)) continue;
      const column = seed % 4 === 0 ? file.position : (file.name ?? file.position);
      const delimiter = Object.entries({ semicolon: ';', tab: '\t', comma: ',', space: ' ' }).find(
        ([, mark]) => file.text.includes(mark),
      )?.[0];
      const { result, wasAsked } = readWithAdvice(
        file,
        { delimiter },
        (settings) => columnIn(file.text, { column, ...settings }).values,
      );
      expect(result, `column ${column} of\n${file.text}`).to.deep.equal(file.values);
      asked += Number(wasAsked);
    }
    expect(asked / EXPORTS).to.be.below(0.1);
  });

  it('yields the correct edges, either directly or after applying the settings that errors or warnings suggest', () => {
    let asked = 0;
    for (let seed = 1; seed <= EXPORTS; seed++) {
      const file = exportGraph(seed);
      const { result, wasAsked } = readWithAdvice(
        file,
        { endpoints: file.endpoints, format: 'edges' },
        (settings) => {
          const { names, edges, warnings } = graphIn(file.text, 'edges.txt', settings);
          if (warnings.length > 0) throw new AmbiguousFileError(warnings.join(' '));
          return pairs(edges.map(({ from, to }) => [names[from], names[to]]));
        },
      );
      expect(result, file.text).to.deep.equal(pairs(file.edges));
      asked += Number(wasAsked);
    }
    expect(asked / EXPORTS).to.be.below(0.4);
  });
});
