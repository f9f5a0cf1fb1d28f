/** A protocol error. A handler throws it to send an error response, and a failed `rpc` rejects with it. */
import { LabError } from '../../core/errors.ts';
import { propertiesOf } from '../../core/json.ts';
import { ERROR_KINDS, type ErrorName } from '../errors.ts';
import type { Body } from '../message.ts';

export class RpcError extends LabError {
  /** The protocol's error code. A timeout has code 0, and codes 1000 and up are user-defined. */
  readonly number: number;

  constructor(name: ErrorName | number, text: string) {
    const number = typeof name === 'number' ? name : ERROR_KINDS[name].code;
    super(`ERR_RPC_${number}`, text);
    this.name = 'RpcError';
    this.number = number;
  }

  get body(): Body {
    return { type: 'error', code: this.number, text: this.message };
  }
}

/** Converts a handler's exception to `malformed-request` if the request was invalid, or to `crash` otherwise. */
export function toRpcError(error: unknown): RpcError {
  if (error instanceof RpcError) return error;
  // Don't use `instanceof Error`, because in virtual time a program's errors come from another realm.
  const text = String(propertiesOf(error)['message'] ?? error);
  const malformed = error instanceof LabError && error.code === 'ERR_BAD_SHAPE';
  return new RpcError(malformed ? 'malformed-request' : 'crash', text);
}
