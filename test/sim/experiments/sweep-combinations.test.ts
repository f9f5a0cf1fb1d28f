/**
 * Each combination in a sweep must be exactly the experiment that you'd get by running its printed reproduction
 * command.
 */
import { expect } from 'chai';
import { configOf } from '../../../pkg/config/load.ts';
import { combinationText } from '../../../pkg/config/validate.ts';
import { Random } from '../../../pkg/core/random.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import { type SweepCell, expandSweep } from '../../../pkg/lab/sweep/expand.ts';
import { everyNth, quickOrLong } from '../../support/effort.ts';
import { BASE_EXPERIMENTS } from '../../support/experiments/base-experiments.ts';
import { otherValues, settingsOf } from '../../support/experiments/schema-walk.ts';

const load = (data: object, sets: readonly string[] = []) =>
  configOf(data, { folder: '.', overrides: { sets } });

/**
 * Asserts that each combination equals the experiment that `--set` produces for the same values. Returns the number of
 * valid combinations.
 */
function compareCombinations(base: object, sweep: object): number {
  const file = { ...base, sweep: { skipInvalid: true, ...sweep } };
  const { cells, skipped } = expandSweep(load(file));
  const alone = ({ values, inherited = [] }: Pick<SweepCell, 'values' | 'inherited'>) =>
    load(file, [
      'sweep=null',
      ...[...values, ...inherited].map(({ name, value }) => `${name}=${JSON.stringify(value)}`),
    ]);
  // A sweep prints its notes once, so its combinations don't have any.
  for (const cell of cells)
    expect({ ...cell.config, fromFiles: null }, combinationText(cell)).to.deep.equal({
      ...alone(cell),
      fromFiles: null,
    });
  for (const cell of skipped)
    expect(() => planRun(alone(cell), 1), combinationText(cell)).to.throw();
  return cells.length;
}

const UNSWEEPABLE =
  /^(?:seed|name|sweep|trace|security|protocol\.resimulate|fromFiles|master\.(?:ip|port|joinMs)|network\.\w+BytesMax)/;

describe("a sweep's combinations", () => {
  for (const [row, [name, base]] of Object.entries(BASE_EXPERIMENTS).entries()) {
    everyNth(5, row)(
      `match the equivalent --set overrides for every sweepable setting (${name})`,
      () => {
        const random = Random.fromSeed(92).fork(name);
        for (const setting of settingsOf(load(base)).filter(
          ({ path }) => !UNSWEEPABLE.test(path),
        )) {
          const values = [
            setting.value ?? null,
            null,
            ...random.shuffle([...otherValues(setting)]).slice(0, quickOrLong(1, 2)),
          ];
          expect(compareCombinations(base, { [setting.path]: values })).to.be.above(0);
        }
      },
    );
  }

  const listed = { experiment: 'agreement', nodes: { inputs: [0, 1, 2, 3] }, agreement: { f: 1 } };
  for (const [name, base, sweep] of [
    [
      'f and the Byzantine nodes',
      {
        ...BASE_EXPERIMENTS['agreement sync-byzantine'],
        agreement: { f: 'max' },
        faults: { liars: { nodes: 'f' } },
      },
      {
        'nodes.count, agreement.model': [
          [3, 'sync-byzantine'],
          [11, 'async-byzantine'],
        ],
      },
    ],
    [
      'the meaning of "topology: complete"',
      { ...BASE_EXPERIMENTS['gossip push'], gossip: { topology: 'complete' } },
      { 'gossip.mode': ['reliable', 'push'] },
    ],
    ['the default rule', listed, { 'agreement.model': ['sync-gradecast', 'async-witness'] }],
    ['the node count', listed, { 'nodes.inputs': [[0, 1, 2], { uniform: { min: 0, max: 1 } }] }],
    ['the round limit', BASE_EXPERIMENTS['gossip push']!, { 'gossip.topology': [null, 'ring'] }],
  ] as const) {
    it(`derive ${name} from the swept values`, () => {
      expect(compareCombinations(base, sweep)).to.equal(2);
    });
  }
});
