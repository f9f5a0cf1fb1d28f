import { describe } from 'mocha';
import type { Outcome } from '../../../../../pkg/checkers/check.ts';
import type { GraphAveraging } from '../../../../../pkg/kinds/gossip/checks/averaging-report.ts';
import {
  checkGraphAverage,
  expectedImbalance,
} from '../../../../../pkg/kinds/gossip/checks/graph-average.ts';
import { itGives, plannedAs } from '../../../../support/experiments/check-tables.ts';

interface Run extends Partial<GraphAveraging> {
  /** How far the farthest node is from the mean, and how far it may be. */
  readonly distance?: number;
  readonly allowed?: number;
  /** The imbalance after the last cycle, as a multiple of its expectation, or as it stands. */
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

describe('average on a graph', () => {
  itGives(judge, [
    ['pass', 'the farthest node is at the tolerance', { distance: 1 / 128 }],
    ['unknown', 'just further, at the expected pace', { distance: 1 / 127 }],
    ['pass', 'just below 100,000 times the expected imbalance', { times: 99_999 }],
    ['fail', 'just above', SLOW, 10],
    ['unknown', 'just above, with an excuse', { ...SLOW, excuse: 'a node was slow' }],
    ['pass', 'far above, but at the square of the tolerance', { left: 1e6, allowed: 1000 }],
    ['fail', 'just above that square', { left: 1e6 + 1, allowed: 1000 }],
    ['pass', 'only after cycle 10, and near in the end', { ...SLOW, cycles: [0, 11] }],
    ['fail', 'only after cycle 10, and never near', { ...SLOW, cycles: [0, 11], nearAfter: null }],
    ['fail', 'delays are a tenth of a cycle', { ...SLOW, network: { delayMs: 10 } }],
    ['pass', 'theory does not cover longer ones', { ...SLOW, network: { delayMs: 11 } }],
    ['pass', 'nor lost messages', { ...SLOW, network: { loss: 0.01 } }],
    ['pass', 'nor other faults', { ...SLOW, isDisturbed: true }],
    ['pass', 'a decision is at the tolerance', { ...STOPPING, largest: 1 / 128 }],
    ['unknown', 'a decision is just further', { ...STOPPING, largest: 1 / 127 }],
    ['unknown', 'nobody decided', { undecided: 4 }],
  ]);
});
