/** Copies arguments at call time, because the caller may change them before the method runs in a later step. */
import { isPlainObject } from '../../wire/values/plain.ts';
import type { ArgumentBundler } from './argument-bundler.ts';
import type { Method } from './method.ts';
import { type UnknownRecord, isRecord, isArray } from '../../core/json.ts';

type ArgumentCopier = NonNullable<Method['copyArguments']>;

/** For arguments that stay on this node. Copies arrays and plain objects, and keeps all other values as they are. */
export const copyPlainArguments: ArgumentCopier = (args) => args.map((arg) => copyPlain(arg));

/** For `send(args, remote)`. Serializes `args` and copies `remote`, which is only read locally. */
export function packSendArguments(bundler: ArgumentBundler): ArgumentCopier {
  return ([args, remote]) => {
    const to = copyRemote(remote);
    const { service, method }: UnknownRecord = isRecord(to) ? to : {};
    return [isArray(args) ? bundler.snapshot(service, method, args) : args, to];
  };
}

function copyRemote(remote: unknown): unknown {
  if (!isRecord(remote)) return remote;
  const { node } = remote;
  return isRecord(node) ? { ...remote, node: { ...node } } : { ...remote };
}

/** @param copies The objects copied so far, which lets us handle cycles. */
function copyPlain(value: unknown, copies?: Map<object, unknown>): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (!isArray(value) && !isPlainObject(value)) return value;
  const known = copies?.get(value);
  if (known !== undefined) return known;
  const seen = copies ?? new Map<object, unknown>();
  const copy = isArray(value) ? [...value] : { ...value };
  seen.set(value, copy);
  for (const [key, item] of Object.entries(copy)) {
    if (typeof item === 'object') Reflect.set(copy, key, copyPlain(item, seen));
  }
  return copy;
}
