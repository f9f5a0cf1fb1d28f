/** A request to call a method on a node, parsed from the arguments of `comm.send` or `gossip.send`. */
import type { Millis } from '../../core/ids.ts';
import { asArray, asRecord, asString } from '../../wire/schema.ts';
import { GID_MAX } from '../groups/groups.ts';
import { SERVICE_NAME_MAX, type CallTarget } from '../message.ts';
import type { NodeInfo } from '../node-info.ts';
import { asDurationMs } from '../duration.ts';
import type { UnknownRecord } from '../../core/json.ts';

const ARGS_MAX = 1000;

export interface CallRequest {
  readonly node: NodeInfo;
  readonly target: CallTarget;
  readonly args: readonly unknown[];
  /** Defaults to the calling node's timeout. */
  readonly timeoutMs?: Millis | undefined;
}

/** Parses a call's arguments and its `{service, method, gid?, timeoutMs?}`. The caller supplies the node. */
export function asCallRequest(args: unknown, remote: unknown): Omit<CallRequest, 'node'> {
  const fields = asRecord(remote, 'remote');
  const { timeoutMs } = fields;
  return {
    target: asTarget(fields),
    args: asArray(args, 'args', ARGS_MAX),
    timeoutMs: timeoutMs === undefined ? undefined : asDurationMs(timeoutMs, 'remote.timeoutMs'),
  };
}

function asTarget(remote: UnknownRecord): CallTarget {
  const service = asString(remote['service'], 'remote.service', SERVICE_NAME_MAX);
  const method = asString(remote['method'], 'remote.method', SERVICE_NAME_MAX);
  if (remote['gid'] === undefined) return { service, method };
  return { service, method, gid: asString(remote['gid'], 'remote.gid', GID_MAX) };
}
