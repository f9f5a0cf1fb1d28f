/**
 * The most messages that a round may cost on the graph of a plan. The formulas of the algorithms
 * (`algorithms/*.ts`) are for complete graphs, and are converted here to the actual edges.
 */
import type { NodeId } from '../../../core/ids.ts';
import { ALGORITHMS } from '../models/registry.ts';
import { receiversOf, settingOfPlan, type AgreementPlan } from '../plan.ts';

/** The most messages that one node sends in a round. */
export function nodeMessagesPerRound(plan: AgreementPlan, id: NodeId): number {
  return broadcastsPerRound(plan) * receiversOf(id, plan).length;
}

/** The most messages that all nodes together send in a round. O(n + edges). */
export function planMessagesPerRound(plan: AgreementPlan): number {
  return plan.ids.reduce((sum, id) => sum + nodeMessagesPerRound(plan, id), 0);
}

/**
 * How often per round a node sends a message to all its receivers. In every algorithm this is the same for all
 * nodes.
 */
function broadcastsPerRound(plan: AgreementPlan): number {
  const setting = settingOfPlan(plan);
  const { n } = setting;
  return n === 1 ? 0 : ALGORITHMS[plan.model].messagesPerRound(setting) / (n * (n - 1));
}
