/** Wraps a parser for use as `NodeProgram.parse`. The wrapper throws if the parser returns undefined. */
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
