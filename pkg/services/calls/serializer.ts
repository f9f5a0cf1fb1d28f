/** Serializes and deserializes arguments and responses, including functions. */
import { LabError, errorCode, errorText, invariant } from '../../core/errors.ts';
import type { Callable } from '../../wire/values/callable.ts';
import type { ValueOptions } from '../../wire/values/options.ts';
import { packCopy } from '../../wire/values/pack.ts';
import { unpack } from '../../wire/values/unpack.ts';
import { asResponseError, asError, type Reply } from './method.ts';

/** A call's arguments, along with their serialized form as of the time of the call. */
class ArgumentSnapshot extends Array<unknown> {
  readonly packed: () => unknown;
  constructor(args: readonly unknown[], packed: () => unknown) {
    super();
    for (const arg of args) this.push(arg);
    this.packed = packed;
  }
}

export class Serializer {
  readonly #values: ValueOptions;

  constructor(values: ValueOptions) {
    this.#values = values;
  }

  /** Compiles a function, unless this node doesn't allow code to be sent. */
  get compile(): ((source: string) => Callable) | undefined {
    return this.#values.functions?.compile;
  }

  /**
   * Serializes arguments immediately, so that they can be sent later.
   * @returns an array that caches the serialized data or the error. Passing the array to `pack` returns the cached
   *   data or throws the cached error.
   */
  snapshot(args: readonly unknown[]): readonly unknown[] {
    return new ArgumentSnapshot(
      args,
      evaluateNow(() => this.pack(args)),
    );
  }

  /**
   * Serializes a value. The result shares no memory with the value, so the caller can safely modify the value later.
   * @throws {LabError} if the value can't be serialized. If the value contains code that isn't allowed, the message
   *   names the option that would allow the code.
   */
  pack(value: unknown): unknown {
    if (value instanceof ArgumentSnapshot) return value.packed();
    try {
      return packCopy(value, this.#values);
    } catch (error) {
      throw withCodeAdvice(error);
    }
  }

  /**
   * Serializes a response. If the value can't be serialized, the response becomes a serialization error. Errors can
   * always be sent, because any parts that can't be serialized are replaced with strings.
   */
  packAnswer(answer: Parameters<Reply>): unknown {
    try {
      return this.pack(answer);
    } catch (packError) {
      const error = asResponseError(answer[0]) ?? asError(packError);
      return packCopy([error], { ...this.#values, describe: true });
    }
  }

  /** @throws {LabError} if `packed` isn't a serialized argument list. */
  unpackArguments(packed: unknown): readonly unknown[] {
    try {
      const args = unpack(packed, this.#values);
      invariant(Array.isArray(args), "A call's arguments must be an array.");
      return args;
    } catch (error) {
      throw withCodeAdvice(error);
    }
  }

  /** Deserializes a response. A malformed response becomes an error response. */
  unpackAnswer(packed: unknown): Parameters<Reply> {
    try {
      const answer = unpack(packed, this.#values);
      invariant(Array.isArray(answer), 'A response must be an array.');
      const [error, value, more]: readonly unknown[] = answer;
      return [asResponseError(error), value, more];
    } catch (error) {
      return [asError(error)];
    }
  }
}

function withCodeAdvice(error: unknown): unknown {
  if (errorCode(error) !== 'ERR_CODE_REFUSED') return error;
  const text = `${errorText(error).replace(/\.$/, '')} (for services, the option is security.shippedCode). A run's master and nodes never accept code.`;
  return new LabError('ERR_CODE_REFUSED', text, { cause: error });
}

/** Runs `compute` immediately, and returns a function that returns its result or rethrows its error. */
export function evaluateNow<T>(compute: () => T): () => T {
  try {
    const value = compute();
    return () => value;
  } catch (error) {
    return () => {
      throw error;
    };
  }
}
