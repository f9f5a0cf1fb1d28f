/**
 * Adapts a parser to `NodeProgram.parse`. For a malformed message, the adapter throws instead of returning undefined.
 */
import { badShape } from '../wire/schema.ts';

/** @param expected A description of valid messages, used in the error. */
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
