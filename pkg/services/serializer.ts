/** Serializes and deserializes arguments and answers, including functions. */
import { LabError, errorCode, errorText, invariant } from '../core/errors.ts';
import type { ValueOptions } from '../wire/values/options.ts';
import { packCopy } from '../wire/values/pack.ts';
import { unpack } from '../wire/values/unpack.ts';
import { asAnswerError, asError, type Reply } from './method.ts';

/** Arguments together with their serialized form at the time of the call. */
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

  /**
   * Serializes arguments now, to be sent later.
   * @returns a list for which `pack` returns the result of this serialization, or throws its error.
   */
  snapshot(args: readonly unknown[]): readonly unknown[] {
    return new ArgumentSnapshot(
      args,
      evaluateNow(() => this.pack(args)),
    );
  }

  /**
   * The result shares nothing with the value, which may change at once.
   * @throws {LabError} for values that cannot be serialized. If code is refused, the message names the option
   *   that would allow it.
   */
  pack(value: unknown): unknown {
    if (value instanceof ArgumentSnapshot) return value.packed();
    try {
      return packCopy(value, this.#values);
    } catch (error) {
      if (errorCode(error) !== 'ERR_CODE_REFUSED') throw error;
      const text = `${errorText(error)} (here: the option security.shippedCode)`;
      throw new LabError('ERR_CODE_REFUSED', text, { cause: error });
    }
  }

  /**
   * A value that cannot be serialized becomes an error that says so. An error can always be sent: parts that
   * cannot be serialized are replaced by a text.
   */
  packAnswer(answer: Parameters<Reply>): unknown {
    try {
      return this.pack(answer);
    } catch (packError) {
      const error = asAnswerError(answer[0]) ?? asError(packError);
      return packCopy([error], { ...this.#values, describe: true });
    }
  }

  /** @throws {LabError} for anything but a list of arguments. */
  unpackArguments(packed: unknown): readonly unknown[] {
    const args = unpack(packed, this.#values);
    invariant(Array.isArray(args), 'the arguments of a call are a list');
    return args;
  }

  /** Anything but a valid answer becomes an error that says so. */
  unpackAnswer(packed: unknown): Parameters<Reply> {
    try {
      const answer = unpack(packed, this.#values);
      invariant(Array.isArray(answer), 'an answer is a list');
      const [error, value, more]: readonly unknown[] = answer;
      return [asAnswerError(error), value, more];
    } catch (error) {
      return [asError(error)];
    }
  }
}

/** Computes a value now. The returned function gives the value, or throws the error. */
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
