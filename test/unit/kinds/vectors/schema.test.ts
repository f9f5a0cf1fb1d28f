import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  configErrorLines,
  expectConfigRejected,
  type Issue,
} from '../../../support/experiments/config.ts';

const text = (vectors: string, more = '', count = 3): string =>
  `experiment: vectors\nnodes: {count: ${count}}\nvectors: {${vectors}}\n${more}`;

const OWN = 'inputs: {uniform: {dimension: 5, min: 0, max: 1}}, f: 1, rule: {file: mine.mjs}';

describe('vector experiment validation', () => {
  const cases: readonly (readonly [string, string, readonly Issue[]])[] = [
    [
      'rejects fewer points than nodes',
      text('inputs: [[0, 0], [1, 1]], f: 1'),
      [['3: vectors.inputs', 2, 3]],
    ],
    [
      'rejects points with mismatched dimensions',
      text('inputs: [[0, 0], [1, 1], [1, 1, 1]], f: 1'),
      [['3: vectors.inputs[2] = [1,1,1]', 3, 2]],
    ],
    [
      'rejects n <= 2f',
      text('inputs: [[0, 0], [1, 1], [2, 2]], f: 2'),
      [['3: vectors.f = 2', 3, 1, 'mid-extremes', 'vectors.outsideModel']],
    ],
    [
      'rejects hull validity for the coordinate-wise rule',
      text('inputs: [[0, 0], [1, 1], [2, 2]], f: 1, rule: coordinate-wise, validity: hull'),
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
      "rejects a maxRounds that's too low to reach epsilon",
      text('inputs: [[0, 0], [1, 1], [2, 2]], f: 1, maxRounds: 3'),
      [['3: vectors.maxRounds = 3', 'epsilon', 0.001]],
    ],
    [
      'rejects message loss in synchronous rounds',
      text(OWN, 'network: {loss: 0.1}'),
      [['4: network.loss = 0.1', 'sync-byzantine']],
    ],
    [
      'rejects a partition in synchronous rounds',
      text(OWN, 'faults: {schedule: [{fault: partition, nodes: [n1], atMs: 1, forMs: 5}]}'),
      [['4: faults.schedule[0]', 'partition']],
    ],
    [
      'rejects a claim about kappa in an asynchronous model',
      text(`${OWN.replace('.mjs', '.mjs, kappa: 1')}, model: async-crash`),
      [['3: vectors.rule.kappa = 1', 'async-crash']],
    ],
    [
      'rejects n = 3f for a custom rule in async-byzantine',
      text(`${OWN}, model: async-byzantine`),
      [['3: vectors.f = 1', 'n > 3f']],
    ],
    [
      'rejects five coordinates for a built-in rule',
      text('inputs: {uniform: {dimension: 5, min: 0, max: 1}}, f: 1'),
      [['3: vectors.inputs', 4, 'custom rule']],
    ],
    [
      'rejects a listed lie from an honest node',
      text(OWN, 'faults: {liars: {nodes: 1, sends: [{from: n1, to: n2, point: [1, 2, 3, 4, 5]}]}}'),
      [['4: faults.liars.sends[0].from = "n1"', 'faults.liars.nodes']],
    ],
    [
      'rejects more than f crashes',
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
      'rejects an input range whose max is below its min',
      text('inputs: {uniform: {dimension: 2, min: 1, max: 0}}, f: 1'),
      [['3: vectors.inputs.uniform.max = 0', 'min', 1]],
    ],
    [
      'rejects a Byzantine node when the rule tolerates only crashes',
      text(
        'inputs: [[0, 0], [1, 1], [2, 2]], f: 1, rule: mid-extremes',
        'faults: {liars: {nodes: 1}}',
      ),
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
      'rejects n = (d + 4)f in d dimensions for the "safe-area" rule',
      text('inputs: {uniform: {dimension: 2, min: 0, max: 1}}, f: 1, rule: safe-area', '', 6),
      [['3: vectors.f = 1', 6, 0, 'safe-area', 'vectors.outsideModel']],
    ],
    [
      'reports both errors when the "trimmed-midpoint" rule is used with too few nodes and "validity: hull"',
      text('inputs: [[0, 0], [1, 1], [2, 2]], f: 1, rule: trimmed-midpoint, validity: hull'),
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
      'rejects a larger f than the "safe-area" rule supports',
      text('inputs: {uniform: {dimension: 2, min: 0, max: 1}}, f: 2, rule: safe-area', '', 20),
      [['3: vectors.f = 2', 'safe-area', 1, 'trimmed-midpoint']],
    ],
    [
      'rejects more nodes than the "safe-area" rule supports',
      text('inputs: {uniform: {dimension: 2, min: 0, max: 1}}, f: 1, rule: safe-area', '', 20),
      [['2: nodes', 20, 10, 'trimmed-midpoint']],
    ],
    [
      'reports both errors when a planned crash targets a Byzantine node and exceeds the fault budget',
      text(
        'inputs: [[0, 0], [1, 1], [2, 2]], f: 1, outsideModel: label',
        'faults: {liars: {nodes: [n1]}, plan: [{node: n1, afterSends: 1}]}',
      ),
      [['4: faults.plan[0].node = "n1"'], ['4: faults.plan', 'vectors.f', 1]],
    ],
    [
      "rejects a Byzantine strategy that doesn't support vectors",
      text(
        'inputs: [[0, 0], [1, 1], [2, 2]], f: 1, rule: mid-extremes',
        'faults: {liars: {nodes: 1, strategy: forged-sender}}',
      ),
      [['4: faults.liars.strategy = "forged-sender"', 'split-brain', 'random', 'silent']],
    ],
    [
      'rejects a file without inputs',
      text('f: 1'),
      [['3: vectors.inputs', 'uniform', 'dimension', 'min', 'max']],
    ],
  ];
  for (const [when, yaml, want] of cases) {
    it(when, () => expectConfigRejected(yaml, want));
  }

  it('accepts a Byzantine node when the rule tolerates it', () => {
    for (const [rule, validity, count] of [
      ['safe-area', 'hull', 7],
      ['trimmed-midpoint', 'box', 6],
    ] as const) {
      const points = 'inputs: {uniform: {dimension: 2, min: 0, max: 1}}';
      const faults = 'faults: {liars: {nodes: 1, strategy: random}}';
      const vectors = `${points}, f: 1, rule: ${rule}, validity: ${validity}`;
      expect(configErrorLines(text(vectors, faults, count)), rule).to.deep.equal([]);
    }
  });

  it('accepts randomly generated points', () => {
    expect(
      configErrorLines(text('inputs: {uniform: {dimension: 3, min: 0, max: 1}}, f: 1')),
    ).to.deep.equal([]);
  });
});
