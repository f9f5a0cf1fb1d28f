/** Turns a parser that returns undefined for a malformed message into `NodeProgram.parse`, which throws. */
import { badShape } from '../wire/schema.ts';

/** @param expected Describes the valid messages in the error. */
export function strictParser<M>(
  kind: string,
  expected: string,
  parse: (body: unknown) => M | undefined,
): (body: unknown) => M {
  return (body) => {
    const message = parse(body);
    if (message === undefined) throw badShape(body, kind, expected);
    return message;
  };
}
