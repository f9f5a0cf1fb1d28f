/** Lists what a node of an experiment reports through `status.get`, in either engine. See `ClusterStatus`. */
import { LabError } from '../../core/errors.ts';
import type { Json } from '../../core/json.ts';
import type { ExperimentMessage, NodeStatus } from '../../experiment/node-program.ts';
import type { Host } from '../../host/host.ts';
import { fromStoredState } from '../../user-code/states/recorded-state.ts';
import { withReferencesResolved } from '../../user-code/states/references.ts';
import type { RunSetup } from '../../experiment/plan.ts';

export function statusFieldsOf(
  { ownsNode }: RunSetup,
  status: NodeStatus,
  host: Host<ExperimentMessage>,
): NodeStatus['fields'] {
  return {
    ...status.fields,
    ...(host.buffered !== undefined && { buffered: () => host.buffered ?? 0 }),
    ...(ownsNode && { state: () => stateOf(host) }),
  };
}

function stateOf(host: Host<ExperimentMessage>): Json {
  const view = host.view();
  if (view['unstarted'] === true)
    throw new LabError('ERR_NOT_STARTED', "A node hasn't started yet.");
  return withReferencesResolved(fromStoredState(view));
}
