import { expect } from 'chai';
import { describe, it } from 'mocha';
import { complaints, expectRefused, type Issue } from '../../../support/experiments/config.ts';

const text = (vectors: string, more = '', count = 3): string =>
  `experiment: vectors\nnodes: {count: ${count}}\nvectors: {${vectors}}\n${more}`;

describe('an experiment of vectors is refused', () => {
  const cases: readonly (readonly [string, string, readonly Issue[]])[] = [
    ['with a point too few', text('inputs: [[0, 0], [1, 1]], f: 1'), [['3: vectors.inputs', 2, 3]]],
    [
      'with points of other dimensions',
      text('inputs: [[0, 0], [1, 1], [1, 1, 1]], f: 1'),
      [['3: vectors.inputs[2] = [1,1,1]', 3, 2]],
    ],
    [
      'with n = 2f or less',
      text('inputs: [[0, 0], [1, 1], [2, 2]], f: 2'),
      [['3: vectors.f = 2', 3, 1, 'mid-extremes', 'vectors.outsideModel']],
    ],
    [
      'when the hull is asked of coordinate-wise',
      text('inputs: [[0, 0], [1, 1], [2, 2]], f: 1, rule: coordinate-wise'),
      [
        [
          '3: vectors.validity = "hull"',
          'coordinate-wise',
          'box',
          'mid-extremes',
          'vectors.outsideModel',
        ],
      ],
    ],
    [
      'when the rounds do not do',
      text('inputs: [[0, 0], [1, 1], [2, 2]], f: 1, maxRounds: 3'),
      [['3: vectors.maxRounds = 3', 'epsilon', 0.001]],
    ],
    [
      'on a network that loses messages',
      text('inputs: [[0, 0], [1, 1], [2, 2]], f: 1', 'network: {loss: 0.1}'),
      [['4: network.loss = 0.1', 0]],
    ],
    [
      'with a scheduled partition',
      text(
        'inputs: [[0, 0], [1, 1], [2, 2]], f: 1',
        'faults: {schedule: [{fault: partition, nodes: [n1], atMs: 1}]}',
      ),
      [['4: faults.schedule[0]', 'partition']],
    ],
    [
      'with more crashes than f',
      text(
        'inputs: [[0, 0], [1, 1], [2, 2]], f: 1',
        'faults: {plan: [{node: n1, afterSends: 1}, {node: n9, afterSends: 1}]}',
      ),
      [
        ['4: faults.plan[1].node = "n9"', 'n1', 'n3'],
        ['4: faults.plan', 2, 'vectors.f', 1],
      ],
    ],
    [
      'with bounds in disorder',
      text('inputs: {uniform: {dimension: 2, min: 1, max: 0}}, f: 1'),
      [['3: vectors.inputs.uniform.max = 0', 'min', 1]],
    ],
    [
      'with a liar whom the rule does not tolerate',
      text('inputs: [[0, 0], [1, 1], [2, 2]], f: 1', 'faults: {liars: {nodes: 1}}'),
      [
        [
          '4: faults.liars',
          'mid-extremes',
          'safe-area',
          'trimmed-midpoint',
          'vectors.outsideModel',
        ],
      ],
    ],
    [
      'with n = (d + 4) f for safe-area',
      text('inputs: {uniform: {dimension: 2, min: 0, max: 1}}, f: 1, rule: safe-area', '', 6),
      [['3: vectors.f = 1', 6, 0, 'safe-area', 'vectors.outsideModel']],
    ],
    [
      'with n = 5f for trimmed-midpoint, whose points are in the box',
      text('inputs: [[0, 0], [1, 1], [2, 2]], f: 1, rule: trimmed-midpoint'),
      [
        ['3: vectors.f = 1', 3, 0, 'trimmed-midpoint', 'vectors.outsideModel'],
        [
          '3: vectors.validity = "hull"',
          'trimmed-midpoint',
          'box',
          'safe-area',
          'vectors.outsideModel',
        ],
      ],
    ],
    [
      'with more liars than safe-area knows safe points for',
      text('inputs: {uniform: {dimension: 2, min: 0, max: 1}}, f: 2, rule: safe-area', '', 20),
      [['3: vectors.f = 2', 'safe-area', 1, 'trimmed-midpoint']],
    ],
    [
      'with more nodes than safe-area can look at',
      text('inputs: {uniform: {dimension: 2, min: 0, max: 1}}, f: 1, rule: safe-area', '', 20),
      [['2: nodes', 20, 10, 'trimmed-midpoint']],
    ],
    [
      'with a liar who crashes, and with more faults than f',
      text(
        'inputs: [[0, 0], [1, 1], [2, 2]], f: 1, outsideModel: label',
        'faults: {liars: {nodes: [n1]}, plan: [{node: n1, afterSends: 1}]}',
      ),
      [['4: faults.plan[0].node = "n1"'], ['4: faults.liars', 'vectors.f', 1]],
    ],
    [
      'with a lie that nobody can tell of points',
      text(
        'inputs: [[0, 0], [1, 1], [2, 2]], f: 1',
        'faults: {liars: {nodes: 1, strategy: forged-sender}}',
      ),
      [['4: faults.liars.strategy = "forged-sender"', 'split-brain', 'random', 'silent']],
    ],
    [
      'with no points at all',
      text('f: 1'),
      [['3: vectors.inputs', 'uniform', 'dimension', 'min', 'max']],
    ],
  ];
  for (const [when, yaml, want] of cases) {
    it(when, () => expectRefused(yaml, want));
  }

  it('but not when a rule tolerates its liar', () => {
    for (const [rule, validity, count] of [
      ['safe-area', 'hull', 7],
      ['trimmed-midpoint', 'box', 6],
    ] as const) {
      const points = 'inputs: {uniform: {dimension: 2, min: 0, max: 1}}';
      const faults = 'faults: {liars: {nodes: 1, strategy: random}}';
      const vectors = `${points}, f: 1, rule: ${rule}, validity: ${validity}`;
      expect(complaints(text(vectors, faults, count)), rule).to.deep.equal([]);
    }
  });

  it('but not when points are drawn', () => {
    expect(
      complaints(text('inputs: {uniform: {dimension: 3, min: 0, max: 1}}, f: 1')),
    ).to.deep.equal([]);
  });
});
