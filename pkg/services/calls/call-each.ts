/** Calls the same method on several nodes and collects their responses. */
import { propertiesOf } from '../../core/json.ts';
import type { Group } from '../groups/groups.ts';
import type { Reply } from './method.ts';
import type { ServiceProcess } from '../service-process.ts';
import type { CallRequest } from './call-request.ts';
import { LabError } from '../../core/errors.ts';

/**
 * Once every node has responded or failed, calls `reply` with the errors and the values, each keyed by short ID.
 * @throws {LabError} a single error for the whole call if the arguments can't be sent.
 */
export function callEach(
  process: ServiceProcess,
  { group, ...call }: Omit<CallRequest, 'node'> & { readonly group: Group },
  reply: Reply,
): void {
  const nodes = Object.entries(group);
  const errors: Record<string, unknown> = {};
  const values: Record<string, unknown> = {};
  let pending = nodes.length;
  if (pending === 0) reply(errors, values);
  for (const [sid, node] of nodes) {
    const collect: Reply = (error, value) => {
      if (isFailure(error)) errors[sid] = error;
      else values[sid] = value;
      pending -= 1;
      if (pending === 0) reply(errors, values);
    };
    if (process.pausedNodes.has(node['id']))
      collect(new LabError('ERR_PAUSED', `${sid} is paused, so it can't respond.`));
    else process.call({ node, ...call }, collect);
  }
}

/** Whether a response's error argument indicates failure. Group methods return an empty error map on success. */
export function isFailure(error: unknown): boolean {
  if (error === null || error === undefined) return false;
  return error instanceof Error || Object.keys(propertiesOf(error)).length > 0;
}
