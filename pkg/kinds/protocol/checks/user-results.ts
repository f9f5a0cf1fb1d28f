/** Interprets what a user's check returned or threw. */
import { inspect } from 'node:util';
import { type Outcome, toSentence } from '../../../checkers/check.ts';
import { LabError } from '../../../core/errors.ts';
import { duration } from '../../../core/rounding.ts';
import {
  UnreadableError,
  isAssertionError,
  needsInternals,
} from '../../../user-code/sandbox/check-module.ts';
import type { Realm } from '../../../user-code/sandbox/realm.ts';
import { ellipsize } from '../../../core/wording.ts';
import { isInPackage } from '../../../user-code/sandbox/source-positions.ts';
import { propertiesOf } from '../../../core/json.ts';

/** Converts the return value of a user's check into violation messages. */
export function violationsIn(found: unknown, name: string): readonly string[] {
  if (found === undefined || found === null || found === true) return [];
  if (found === false)
    return [`Check "${name}" returned false. Return a string to show a custom message.`];
  return (Array.isArray(found) ? found : [found]).map((each: unknown) => {
    const { text, at, node } = parseViolation(each);
    if (at === undefined) return text;
    return `At ${duration(at)}${node === undefined ? '' : ` on ${node}`}: ${text}`;
  });
}

/** Calls a check or invariant, and returns a failed assertion as a violation. Any other error is a bug in the check. */
export function callWithAssertions(realm: Realm, check: () => unknown): unknown {
  try {
    const found = check();
    if (Array.isArray(found)) return found.filter((each) => !isPassedAssertion(each));
    return isPassedAssertion(found) ? undefined : found;
  } catch (error) {
    if (!isAssertionError(error)) throw error;
    const { text, stack } = realm.describe(error);
    const line = stack.find((frame) => !isInPackage(frame))?.replace(/:\d+(?: in .*)?$/, '');
    const message = text.replace(/^AssertionError: /, '') || 'An assertion failed';
    return line === undefined ? message : { text: `${message} (${line})`, assertedAt: line };
  }
}

/** Returns the location of the first violation, if it's a failed assertion. */
export function assertionOf(found: unknown): Pick<Outcome, 'assertedAt'> {
  const first = propertiesOf(Array.isArray(found) ? found[0] : found);
  const assertedAt = Object.hasOwn(first, 'assertedAt') && first['assertedAt'];
  return typeof assertedAt === 'string' ? { assertedAt } : {};
}

/** An arrow function such as `(run) => expect(run.f).to.equal(1)` returns Chai's assertion object. */
function isPassedAssertion(found: unknown): boolean {
  return typeof found === 'object' && found !== null && Object.hasOwn(found, '__flags');
}

/** Returns the message for a check's first violation, without the time or node. */
export function firstViolationIn(found: unknown): string {
  if (found === false) return 'The check returned false.';
  return toSentence(parseViolation(Array.isArray(found) ? found[0] : found).text);
}

/** Parses a check's return value as a violation. The value is either a string or `{ text, at, node }`. */
export function parseViolation(found: unknown): {
  readonly text: string;
  readonly at?: number;
  readonly node?: string;
} {
  if (typeof found === 'boolean')
    return {
      text: `The check returned a list that contains ${found}, and every item in a list is a violation. Return one boolean, or list only the violations`,
    };
  if (typeof found !== 'object' || found === null) return { text: String(found) };
  const part = (name: string): unknown => Reflect.get(found, name);
  if (typeof part('then') === 'function')
    throw new Error(
      "A check can't be async, because it has to return its result. Remove async and await.",
    );
  const [text, at, node] = [part('text'), part('at'), part('node')];
  return {
    text:
      typeof text === 'string'
        ? text
        : ellipsize(
            inspect(text ?? withPlainPrototype(found), {
              depth: 3,
              breakLength: Infinity,
              compact: true,
            }),
            VALUE_CHARS_MAX,
          ),
    ...(typeof at === 'number' ? { at } : {}),
    ...(typeof node === 'string' ? { node } : {}),
  };
}

const VALUE_CHARS_MAX = 200;

/** A node's record would otherwise be printed with the name of its prototype. */
const withPlainPrototype = (value: object): object => ('decided' in value ? { ...value } : value);

/** Returns the time and node of the first violation, if the check reported them. */
export function momentOf(found: unknown): Pick<Outcome, 'moment'> {
  const [first]: readonly unknown[] = Array.isArray(found) ? found : [found];
  const { at, node } = parseViolation(first);
  return at === undefined ? {} : { moment: { at, ...(node === undefined ? {} : { node }) } };
}

export function checkErrorOutcome(error: unknown, realm: Realm): Outcome {
  const { text, where, stack } = realm.describe(error);
  const own = isInPackage(where ?? '') ? stack.find((frame) => !isInPackage(frame)) : where;
  const place = own === undefined ? '' : ` at ${own}`;
  if (error instanceof UnreadableError)
    return { verdict: 'unknown', detail: `Your check couldn't finish${place}: ${error.message}` };
  // A check throws a plain `Error` on purpose. Our own errors come from outside the sandbox.
  const isDeliberate = propertiesOf(error)['name'] === 'Error' && !(error instanceof Error);
  const thrown = isDeliberate
    ? `${toSentence(text)} To report a violation, return the message instead of throwing it.`
    : text;
  return {
    verdict: 'unknown',
    detail: `Your check threw an error${place} before it reached a verdict: ${thrown}${copyAdvice(text)}${shouldAdvice(text, realm)}`,
  };
}

/** @throws {TypeError} for a value such as an empty list, which JavaScript takes for true, but the user may not. */
export function conditionResult(found: unknown): boolean {
  if (found === true || !found) return found === true;
  throw new TypeError(
    'It must return a boolean. Use a comparison, or some instead of find or filter.',
  );
}

export function conditionError(name: string, error: unknown, realm: Realm): LabError {
  const { text, where } = realm.describe(error);
  const place = where === undefined ? '' : `${where}: `;
  const message = `${place}The "sometimes" condition "${name}" threw an error: ${text}${copyAdvice(text)}`;
  return new LabError('ERR_PROTOCOL', message, { cause: error });
}

function copyAdvice(errorText: string): string {
  return needsInternals(errorText)
    ? ". Checks get a copy of the state, in which #private members and super calls to Set or Map don't work. Use ordinary fields instead."
    : '';
}

/** Chai adds `should` to the sandbox's `Object.prototype`, which the objects that we pass in don't inherit from. */
function shouldAdvice(errorText: string, realm: Realm): string {
  return errorText.includes('of undefined') && 'should' in propertiesOf(realm.builtIn('Object'))
    ? ". Chai's should doesn't work on recorded objects. Use expect or assert instead."
    : '';
}
