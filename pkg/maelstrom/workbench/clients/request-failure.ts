/** The error for a request that got no valid response. The operation that sent the request sees it as an exception. */
import type { BigJson } from '../../json.ts';
import { ERROR_KINDS } from '../../errors.ts';
import type { AnyBody } from '../../message.ts';
import { fieldText } from './fields.ts';

export class RequestFailure extends Error {
  /** Whether the operation definitely didn't happen. */
  readonly definite: boolean;
  /** Whether the node sent a response that violates the protocol. */
  readonly malformed: boolean;
  /** The error as it's recorded in the history: `['timeout']` or `[name, code, text]`. */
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

  /** @param body A message body whose type is `error`. */
  static fromErrorReply(body: AnyBody): RequestFailure {
    const { code, text } = body;
    const [name = 'unknown', kind] =
      Object.entries(ERROR_KINDS).find(([, known]) => known.code === code) ?? [];
    // Treat an unknown error code as indefinite, meaning that the operation may or may not have happened.
    return new RequestFailure([name, code ?? null, text ?? ''], {
      definite: kind?.definite ?? false,
    });
  }

  /** Creates the failure for a response that violates the protocol. The operation's outcome is then unknown. */
  static malformed(problem: string): RequestFailure {
    return new RequestFailure(['malformed-reply', problem], { malformed: true });
  }
}
