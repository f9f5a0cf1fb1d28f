/**
 * Faults that a user injects into a live run from its page, such as `{"fault": "pause", "nodes": ["n1"]}`: how a
 * request is parsed and applied, and how the faults are added to the experiment afterwards.
 */
import type { NodeId } from '../core/ids.ts';
import type { ScheduledAction } from '../faults/schedule.ts';
import type { FaultControl } from './fault-runner.ts';
import { asRecord } from '../wire/shape.ts';

/** The faults that a page offers; `restart` kills nodes until they are healed. */
const ACTIONS: Readonly<Record<string, ScheduledAction>> = {
  crash: { kind: 'crash' },
  restart: { kind: 'restart' },
  pause: { kind: 'pause' },
  partition: { kind: 'partition', direction: 'both' },
};

export type FaultRequest =
  { readonly action: ScheduledAction; readonly nodes: readonly NodeId[] } | 'heal';

/** @throws {RangeError | ShapeError} when the body is not a valid request. */
export function parseOrder(body: unknown, ids: readonly NodeId[]): FaultRequest {
  const { fault, nodes } = asRecord(body, 'order');
  if (fault === 'heal') return 'heal';
  const action = typeof fault === 'string' && Object.hasOwn(ACTIONS, fault) && ACTIONS[fault];
  if (typeof action !== 'object') {
    throw new RangeError(`fault: expected heal, ${Object.keys(ACTIONS).join(', ')}`);
  }
  const named = Array.isArray(nodes) ? ids.filter((id) => nodes.includes(id)) : [];
  if (named.length === 0) throw new RangeError('nodes: expected at least one node of this run');
  return { action, nodes: named };
}

export function carryOut(request: FaultRequest, faults: FaultControl): void {
  if (request === 'heal') faults.heal();
  else faults.inject(request.action, request.nodes);
}
