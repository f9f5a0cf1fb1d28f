/**
 * The error of a request that got no valid reply. It is thrown into the program of the operation that sent the request.
 */
import type { BigJson } from '../../json.ts';
import { ERROR_KINDS } from '../../errors.ts';
import type { AnyBody } from '../../message.ts';
import { fieldText } from './fields.ts';

export class RequestFailure extends Error {
  /** Whether the operation certainly did not happen. */
  readonly definite: boolean;
  /** Whether there was a reply that violates the protocol. */
  readonly malformed: boolean;
  /** As in histories: `['timeout']`, or `[name, code, text]`. */
  readonly reason: BigJson;

  private constructor(reason: readonly BigJson[], { definite = false, malformed = false } = {}) {
    super(reason.map((part) => (typeof part === 'string' ? part : fieldText(part))).join(' '));
    this.name = 'RequestFailure';
    this.reason = reason;
    this.definite = definite;
    this.malformed = malformed;
  }

  static timeout(): RequestFailure {
    return new RequestFailure(['timeout']);
  }

  /** @param body A body of type `error`. */
  static fromErrorReply(body: AnyBody): RequestFailure {
    const { code, text } = body;
    const [name = 'unknown', kind] =
      Object.entries(ERROR_KINDS).find(([, known]) => known.code === code) ?? [];
    // Unknown codes are indefinite.
    return new RequestFailure([name, code ?? null, text ?? ''], {
      definite: kind?.definite ?? false,
    });
  }

  /** The reply violates the protocol, so it is unknown what the node has done. */
  static malformed(problem: string): RequestFailure {
    return new RequestFailure(['malformed-reply', problem], { malformed: true });
  }
}
