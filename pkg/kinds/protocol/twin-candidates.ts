/** Says which nodes can be twins if `faults.liars.nodes` is only a count. */
import type { NodeId } from '../../core/ids.ts';
import { nodeIds } from '../../experiment/schema/nodes.ts';
import { affectedNodes, killEntries } from '../../experiment/schema/schedule-entry.ts';
import type { ProtocolConfig } from './schema.ts';

/** Excludes the nodes that the experiment crashes, lets join, or places in a split by name, because those have to be honest. */
export function twinCandidates(config: ProtocolConfig): readonly NodeId[] {
  const { plan = [], schedule } = config.faults;
  const entries = [
    ...killEntries(config),
    ...schedule.filter(({ fault }) => fault === 'twins' || fault === 'join'),
  ];
  const { named } = affectedNodes(
    config,
    entries,
    plan.map(({ node }) => node),
  );
  return nodeIds(config).filter((id) => !named.has(id));
}
