/**
 * Calls user-defined methods and RPC functions. They can respond through a callback, a promise, or a return value, so
 * we inspect a function's source to find out whether it uses its callback.
 */
import { isCallable, type Callable } from '../wire/values/callable.ts';
import { asResponseError, asError, replyOnce, type Reply } from './method.ts';

export interface UserCall {
  readonly args: readonly unknown[];
  readonly reply: Reply;
  /** Whether the result is optional. If so, a function that doesn't use its callback is done when it returns. */
  readonly mayReturnNothing?: boolean;
}

/**
 * Calls a user-defined function with its arguments and a callback. Instead of using the callback, the function can
 * respond by returning a promise or a value. If it has no parameters, it can also return nothing.
 */
export function callUserFunction(
  fn: Callable,
  self: unknown,
  { args, reply, mayReturnNothing = false }: UserCall,
): void {
  const answer = replyOnce((error, ...values) => reply(asResponseError(error), ...values));
  try {
    const result: unknown = Reflect.apply(fn, self, [...args, answer]);
    if (isThenable(result)) {
      result.then(
        (value) => answer(null, value),
        (error) => answer(asError(error)),
      );
    } else if (
      hasNoParameters(fn) ||
      ((result !== undefined || mayReturnNothing) && !usesCallback(fn, args.length))
    ) {
      answer(null, result);
    }
  } catch (error) {
    answer(asError(error));
  }
}

interface Thenable {
  then(done: (value: unknown) => void, failed: (error: unknown) => void): void;
}

function isThenable(value: unknown): value is Thenable {
  return typeof value === 'object' && value !== null && 'then' in value && isCallable(value.then);
}

const GAP = String.raw`(?:\s|/\*[^]*?\*/|//.*\n)*`;
const NAME = String.raw`(?:[\p{ID_Continue}$#]+|'[^']*'|"[^"]*"|\[[^\]]*\])?`;
const NO_PARAMETERS = new RegExp(
  String.raw`^(?:async${GAP})?(?:function${GAP})?\*?${GAP}${NAME}${GAP}\(${GAP}\)`,
  'u',
);
/** Matches an arrow function whose single parameter has no parentheses. */
const BARE_PARAMETER = /^(?:async\s+)?([\p{ID_Continue}$]+)\s*=>/u;
const WORDS = /[\p{ID_Continue}$]+/gu;
const QUOTED = /'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"/g;

function hasNoParameters(fn: Callable): boolean {
  return fn.length === 0 && NO_PARAMETERS.test(String(fn));
}

/**
 * Whether a function might call the callback that's passed after its `count` arguments. We assume so if it declares and
 * uses a parameter in that position. Its return value (a `setTimeout` handle, for example) then isn't the response.
 */
function usesCallback(fn: Callable, count: number): boolean {
  const text = String(fn);
  // Strip string literals. Skip this if there's a template literal, because quotes inside it would be misread.
  const source = text.includes('`') ? text : text.replaceAll(QUOTED, "''");
  const words: readonly string[] = source.match(WORDS) ?? [];
  if (words.includes('arguments')) return true;
  const parameters = parametersOf(source);
  const last = parameters.at(-1)?.trim() ?? '';
  const parameter = parameters[count]?.trim() ?? (last.startsWith('...') ? last : '');
  // A destructured parameter can't be called.
  if (/^[{[]/.test(parameter)) return false;
  const [name] = parameter.match(WORDS) ?? [];
  return name !== undefined && words.filter((word) => word === name).length > 1;
}

/** Parses a function's parameters from its source. `fn.length` doesn't count default or rest parameters. */
function parametersOf(source: string): readonly string[] {
  const bare = BARE_PARAMETER.exec(source)?.[1];
  if (bare !== undefined) return [bare];
  const found: string[] = [];
  let [depth, parameter] = [0, ''];
  for (const character of source.slice(source.indexOf('(') + 1)) {
    if (depth === 0 && (character === ',' || character === ')')) {
      found.push(parameter);
      parameter = '';
      if (character === ')') break;
      continue;
    }
    if ('([{'.includes(character)) depth += 1;
    else if (')]}'.includes(character)) depth -= 1;
    parameter += character;
  }
  return found;
}
