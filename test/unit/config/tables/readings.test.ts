/** A generated file must give its original numbers or a clear error, whatever its layout and even if it's damaged. */
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { graphIn } from '../../../../pkg/config/graphs/read-graph.ts';
import { columnIn } from '../../../../pkg/config/tables/column.ts';
import { matrixIn } from '../../../../pkg/config/tables/matrix.ts';
import { DataFileError } from '../../../../pkg/config/tables/readings.ts';
import { tries } from '../../../support/effort.ts';
import { generateMatrix, generateTable } from '../../../support/tables/generate.ts';

const FILES = tries(5000, 50_000);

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
    read: () => matrixIn(file.text, use, {}).entries.map((row) => row.map(Number)),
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
    it(`is never misread as ${use}, and is usually accepted if it's intact`, () => {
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
