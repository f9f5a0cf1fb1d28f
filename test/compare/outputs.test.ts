/** Tests the comparison that `npm run compare` uses. `--ignore-wording` must never hide a changed result. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { differences, parseOutput, TERMINAL } from './outputs.ts';

const json = JSON.stringify;
const check = { name: 'one holder', verdict: 'pass', detail: 'No two nodes held it.' };
const figure = { kind: 'lines', x: { name: 'time' }, points: [[1, 2]] };

/** The name of an output, its content, a reworded version, and versions with a different result. */
const OUTPUTS: readonly (readonly [string, string, string, ...string[]])[] = [
  [
    'result.json',
    json(check),
    json({ ...check, detail: 'At most one node held it.' }),
    json({ ...check, verdict: 'fail' }),
    json({ ...check, name: 'two holders' }),
    json({ ...check, skipped: true }),
  ],
  [
    'report.html',
    json(figure),
    json({ ...figure, x: { name: 'Time' } }),
    json({ ...figure, points: [[1, 3]] }),
    json({ ...figure, kind: 'table' }),
  ],
  [
    TERMINAL,
    'PASS  It went well.\n  ✓  validity  All fine.',
    'Starting\nPASS  No violations.\n  ✓  validity  In range.',
    'FAIL  It went well.\n  ✓  validity  All fine.',
    'PASS  It went well.\n  ?  validity  All fine.',
  ],
  ['counterexample.txt', '# old\nn1 starts', '# new\nn1 starts', '# old\nn1 begins'],
  ['runs.csv', '1,"a, b",,2', '1,"c and d",,2', '1,"a, b",,3', '1,"a, b",2,'],
  ['config.yaml', '# old\nseed: 1', '# new\nseed: 1', '# old\nseed: 2'],
];

describe('output comparison between two versions', () => {
  for (const [name, original, reworded, ...changed] of OUTPUTS) {
    const compare = (other: string, ignoreWording: boolean) =>
      differences(
        parseOutput(name, original, ignoreWording),
        parseOutput(name, other, ignoreWording),
        name,
      );

    it(`reports reworded text in the ${name} output unless ignoreWording is set`, () => {
      expect(compare(reworded, false)).to.not.deep.equal([]);
      expect(compare(reworded, true)).to.deep.equal([]);
    });

    it(`reports a changed result in the ${name} output even when ignoreWording is set`, () => {
      for (const other of changed) expect(compare(other, true), other).to.not.deep.equal([]);
    });
  }
});
