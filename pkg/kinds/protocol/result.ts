/** Builds the result of a run of a user's protocol from its trace. */
import type { Json } from '../../core/json.ts';
import type { NodeId } from '../../core/ids.ts';
import { trafficOf } from '../../checkers/traffic.ts';
import type { ProtocolPlan } from '../../user-code/plan.ts';
import type { TraceRecord } from '../../trace/record.ts';
import {
  scheduledFaults,
  type FaultResult,
  type KindReport,
  type CommonResult,
} from '../../experiment/common-result.ts';
import { ProtocolHistory, type ProtocolNodeHistory } from './checks/history.ts';
import { userMeasures } from './checks/user-checks.ts';
import { judgeProtocol } from './checks/registry.ts';

export interface ProtocolResult extends CommonResult {
  readonly experiment: 'protocol';
  readonly nodes: readonly ProtocolNodeResult[];
  /** The values of the measures that the protocol defines. */
  readonly measures: Readonly<Record<string, number | null>>;
}

interface ProtocolNodeResult {
  readonly id: NodeId;
  readonly input: Json;
  readonly fate: 'correct' | 'crashed' | 'byzantine';
  /** null when the node did not decide. */
  readonly decision: Json;
  /** The final state; null for a killed node and for external programs. */
  readonly state: Json;
}

export function reportProtocol(
  plan: ProtocolPlan,
  records: Iterable<TraceRecord>,
): KindReport<ProtocolResult> {
  const history = ProtocolHistory.of(plan, records);
  const nodes = [...history.nodes.values()];
  return {
    experiment: 'protocol',
    ...judgeProtocol(history),
    nodes: nodes.map((node) => nodeResult(plan, node)),
    measures: userMeasures(history),
    traffic: trafficOf(history).totals,
    faults: [...nodes.flatMap((node) => faultsOf(plan, node)), ...scheduledFaults(history)],
  };
}

function nodeResult(
  { inputs, liars }: ProtocolPlan,
  { id, dead, decisions, view }: ProtocolNodeHistory,
): ProtocolNodeResult {
  const isLiar = liars.includes(id);
  return {
    id,
    input: inputs[id] ?? null,
    fate: isLiar ? 'byzantine' : dead ? 'crashed' : 'correct',
    decision: isLiar ? null : (decisions[0]?.value ?? null),
    state: view['state'] ?? null,
  };
}

function faultsOf(
  { liars, liarStrategy }: ProtocolPlan,
  { id, crash, diedUnplanned, view }: ProtocolNodeHistory,
): readonly FaultResult[] {
  if (liars.includes(id)) {
    const { lies } = view;
    const lieCount = typeof lies === 'number' ? { lies } : {};
    return [{ kind: 'liar', node: id, strategy: liarStrategy, ...lieCount }];
  }
  if (crash !== undefined) return [{ kind: 'crash', node: id, afterSends: crash.afterSends }];
  return diedUnplanned ? [{ kind: 'killed', node: id }] : [];
}
