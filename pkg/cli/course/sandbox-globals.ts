/**
 * Globals that the build injects into the CS1380 bundle only. Jest runs that bundle in a `node:vm` context, where some
 * Node.js globals are missing and others create objects that belong to a different context.
 */
import { packCopy } from '../../wire/values/pack.ts';
import { unpack } from '../../wire/values/unpack.ts';

/** Replaces `structuredClone`, which Jest 27 lacks. In later versions, its results fail our plain-object check. */
export function structuredClone(value: unknown): unknown {
  return unpack(packCopy(value));
}
