import { describe } from 'mocha';
import type { Outcome } from '../../../../../pkg/checkers/check.ts';
import type { GraphAveraging } from '../../../../../pkg/kinds/gossip/checks/averaging-report.ts';
import {
  checkGraphAverage,
  expectedImbalance,
} from '../../../../../pkg/kinds/gossip/checks/graph-average.ts';
import { itGivesVerdicts, plannedAs } from '../../../../support/experiments/check-tables.ts';

interface Run extends Partial<GraphAveraging> {
  /** `distance` is the largest difference between an estimate and the mean, and `allowed` is the tolerance. */
  readonly distance?: number;
  readonly allowed?: number;
  /**
   * The final imbalance (mean squared error), given either as a multiple of its expected value (`times`) or directly
   * (`left`).
   */
  readonly times?: number;
  readonly left?: number;
  readonly network?: object;
  readonly isDisturbed?: boolean;
  readonly excuse?: string;
}

function judge(run: Run): Outcome {
  const {
    distance = 0,
    allowed = 1 / 128,
    times = 1,
    network = {},
    isDisturbed = false,
    excuse,
  } = run;
  const plan = plannedAs('gossip', {
    nodes: { count: 4, inputs: [0, 0, 0, 4] },
    averaging: { protocol: 'push-sum', topology: 'line' },
  });
  const none = { first: null, last: null, median: null, largest: null };
  const graph = { parts: 1, nearAfter: 10, decided: 0, cycles: [0, 10], ...none, ...run };
  const expected =
    3 * expectedImbalance({ plan, isDisturbed: false }, graph, graph.cycles[1]!).at(-1)!;
  const variance = [3, run.left ?? times * expected];
  const report = { mean: 1, settled: 1, bias: 0, range: 4, distance, variance };
  return checkGraphAverage({
    history: { plan: { ...plan, ...network }, isDisturbed },
    report,
    graph,
    allowed,
    doubt: undefined,
    excuse,
  });
}

const SLOW = { times: 100_001 };
const STOPPING = { undecided: 0, decided: 4 };

describe('checkGraphAverage', () => {
  itGivesVerdicts(judge, [
    ['pass', 'the largest error in an estimate equals the tolerance', { distance: 1 / 128 }],
    [
      'unknown',
      'an estimate is just outside the tolerance but converging at the expected rate',
      { distance: 1 / 127 },
    ],
    [
      'pass',
      'the mean squared error is just under 100,000 times its expected value',
      { times: 99_999 },
    ],
    ['fail', 'the mean squared error is just over 100,000 times its expected value', SLOW, 10],
    [
      'unknown',
      'a slow node may explain an excessive mean squared error',
      { ...SLOW, excuse: 'a node was slow' },
    ],
    [
      'pass',
      'the mean squared error is far above its expected value but equals the squared tolerance',
      { left: 1e6, allowed: 1000 },
    ],
    [
      'fail',
      'the mean squared error is far above its expected value and just above the squared tolerance',
      { left: 1e6 + 1, allowed: 1000 },
    ],
    [
      'pass',
      'the mean squared error is excessive only after cycle 10, and the nodes converge',
      { ...SLOW, cycles: [0, 11] },
    ],
    [
      'fail',
      'the mean squared error is excessive only after cycle 10, and the nodes never converge',
      { ...SLOW, cycles: [0, 11], nearAfter: null },
    ],
    [
      'fail',
      'convergence is slow even though network delays are only a tenth of a cycle',
      { ...SLOW, network: { delayMs: 10 } },
    ],
    [
      'pass',
      'convergence is slow but delays are too long for the theory to apply',
      { ...SLOW, network: { delayMs: 11 } },
    ],
    [
      'pass',
      'convergence is slow but messages are being lost',
      { ...SLOW, network: { loss: 0.01 } },
    ],
    ['pass', 'convergence is slow but faults were injected', { ...SLOW, isDisturbed: true }],
    ['pass', 'the error in a decision equals the tolerance', { ...STOPPING, largest: 1 / 128 }],
    ['unknown', 'a decision is just outside the tolerance', { ...STOPPING, largest: 1 / 127 }],
    ['unknown', 'no node decides', { undecided: 4 }],
  ]);
});
