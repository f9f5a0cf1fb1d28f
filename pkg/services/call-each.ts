/** Calls the same method on several nodes, and collects their answers. */
import type { Group } from './groups.ts';
import type { Reply } from './method.ts';
import type { ServiceProcess } from './service-process.ts';
import type { CallRequest } from './call-request.ts';

/**
 * Calls `reply` with two maps by short id, of errors and of values, once every node has answered or failed.
 * @throws {LabError} for arguments that cannot be sent: one error for all.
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
    process.call({ node, ...call }, (error, value) => {
      if (isFailure(error)) errors[sid] = error;
      else values[sid] = value;
      pending -= 1;
      if (pending === 0) reply(errors, values);
    });
  }
}

/**
 * Whether the error argument of an answer reports a failure. The methods of a group answer with a map of errors,
 * which is empty on success.
 */
export function isFailure(error: unknown): boolean {
  if (error === null || error === undefined) return false;
  return error instanceof Error || Object.keys(Object(error)).length > 0;
}
