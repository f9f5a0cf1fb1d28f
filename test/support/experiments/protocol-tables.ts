/**
 * Helpers for table-driven tests of the checks on custom protocols. The plan has three nodes, one of which may fail.
 */
import { withTimingProblem } from '../../../pkg/checkers/timing.ts';
import type { Json } from '../../../pkg/core/json.ts';
import { nodeId } from '../../../pkg/core/ids.ts';
import { ProtocolHistory } from '../../../pkg/kinds/protocol/checks/history.ts';
import { judgeProtocol } from '../../../pkg/kinds/protocol/checks/registry.ts';
import type { ProtocolPlan } from '../../../pkg/user-code/plan.ts';
import { recordsOf, tablesOf, type Line } from './check-tables.ts';

export interface ProtocolRun extends Partial<ProtocolPlan> {
  readonly lines: readonly Line[];
  readonly clock?: 'wall';
}

/** We write the plan out by hand, because the planner would need a real protocol file to bundle. */
const PLAN: ProtocolPlan = {
  experiment: 'protocol',
  ids: ['n1', 'n2', 'n3'].map(nodeId),
  inputs: {},
  settings: {},
  requests: [],
  f: 1,
  until: 'decided',
  twice: true,
  watched: false,
  liars: [],
  liarStrategy: 'equivocate',
  crashes: [],
};

export const protocolTable = tablesOf(
  ({ lines, clock, ...plan }: ProtocolRun) => {
    const records = recordsOf([['master', 'run', { clock: clock ?? 'virtual' }], ...lines]);
    return ProtocolHistory.of({ ...PLAN, ...plan }, records);
  },
  (history) => {
    const judgement = judgeProtocol(history);
    return { ...judgement, checks: withTimingProblem(judgement.checks, history.timeline) };
  },
);

export const N3_BYZANTINE = { liars: [nodeId('n3')] };

export const decides = (id: string, value: Json = 1, at = 0): Line => [id, 'decide', { value }, at];

export const throwsAt = (id: string, at: number, starved = false): Line => [
  id,
  'threw',
  { text: 'oops', starved },
  at,
];
