/** `local.comm`: calls a method of a service on one node. */
import { asArray, asRecord, asString, type UnknownRecord } from '../../wire/shape.ts';
import { asNodeInfo } from '../node-info.ts';
import type { CallTarget } from '../message.ts';
import type { Methods } from '../reply.ts';
import type { CallRequest } from '../pending-calls.ts';
import type { ServiceProcess } from '../service-process.ts';
import { asDurationMs } from '../wait.ts';

const NAME_MAX = 256;
const ARGS_MAX = 1000;

export function localComm(process: ServiceProcess): Methods {
  return {
    send: ([args, remote], reply) => {
      const node = asNodeInfo(asRecord(remote, 'remote')['node'], 'remote.node');
      const { target, args: list, timeoutMs } = asCallRequest(args, remote);
      process.call({ node, target, args: list, timeoutMs }, reply);
    },
  };
}

/** Parses a call without its node: the arguments, and `{service, method, gid?, timeoutMs?}`. */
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
  const service = asString(remote['service'], 'remote.service', NAME_MAX);
  const method = asString(remote['method'], 'remote.method', NAME_MAX);
  if (remote['gid'] === undefined) return { service, method };
  return { service, method, gid: asString(remote['gid'], 'remote.gid', NAME_MAX) };
}
