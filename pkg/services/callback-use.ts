/** Reads a function's source to find out whether it expects a callback after its arguments. */
import { readsArguments } from '../syntax/bindings.ts';
import { parseFunction } from '../syntax/functions.ts';
import { keyOf, type Syntax, type SyntaxNode } from '../syntax/syntax.ts';
import type { Callable } from '../wire/values/callable.ts';

/** Array methods that treat all items alike. The first group returns another array of them. */
const KEEPING_ITEMS = new Set(['map', 'filter', 'flat', 'sort', 'toSorted', 'toReversed']);
const COMBINING_ITEMS = new Set([
  'length',
  'reduce',
  'join',
  'every',
  'some',
  'includes',
  'forEach',
]);

const DATA_LITERALS = new Set(['ArrayExpression', 'ObjectExpression', 'TemplateLiteral']);
const ARITHMETIC = new Set(['+', '-', '*', '/', '%', '**', '<', '<=', '>', '>=']);

const builtIn = new WeakSet<Callable>();

/** Marks one of our own methods as taking a callback last, so that a node doesn't need the parser to call it. */
export function takingCallback<Method extends Callable>(method: Method): Method {
  builtIn.add(method);
  return method;
}

/**
 * Returns the position of the callback in a call with `count` arguments. It skips optional parameters that are meant
 * for data, such as `factor = 2`. Returns undefined if a rest parameter would mistake the callback for data.
 */
export function callbackPosition(fn: Callable, count: number): number | undefined {
  // `fn.length` counts the parameters before the first optional one.
  if (count < fn.length || builtIn.has(fn)) return count;
  const { syntax, node } = parseFunction(fn) ?? {};
  if (syntax === undefined || node === undefined || readsArguments(syntax, node)) return count;
  const { params } = node;
  const skipped = params.slice(count).findIndex((it) => !isOptionalData(syntax, it));
  const position = skipped < 0 ? Math.max(count, params.length) : count + skipped;
  const last = params.at(-1);
  const isInRest = last?.type === 'RestElement' && position >= params.length - 1;
  return isInRest && isRestData(syntax, last.argument) ? undefined : position;
}

/** Whether a function reads the parameter at a position, and might therefore call it. */
export function usesParameter(fn: Callable, position: number): boolean {
  if (builtIn.has(fn)) return true;
  const { syntax, node } = parseFunction(fn) ?? {};
  if (syntax === undefined || node === undefined) return false;
  if (readsArguments(syntax, node)) return true;
  const last = node.params.at(-1);
  const parameter = node.params[position] ?? (last?.type === 'RestElement' ? last : undefined);
  if (parameter === undefined) return false;
  if (parameter.type === 'RestElement')
    return (
      parameter.argument.type !== 'Identifier' || readsOf(syntax, parameter.argument).length > 0
    );
  const name = parameter.type === 'AssignmentPattern' ? parameter.left : parameter;
  return readsOf(syntax, name).length > 0;
}

export function hasNoParameters(fn: Callable): boolean {
  return fn.length === 0 && !builtIn.has(fn) && (parseFunction(fn)?.node?.params.length ?? 0) === 0;
}

function readsOf(syntax: Syntax, name: SyntaxNode): readonly SyntaxNode[] {
  return syntax.variableOf(name)?.reads ?? [];
}

function isOptionalData(syntax: Syntax, parameter: SyntaxNode): boolean {
  if (parameter.type !== 'AssignmentPattern') return false;
  const { left, right } = parameter;
  const uses = readsOf(syntax, left).map((read) => [read, syntax.parentOf(read)] as const);
  // Node.js code often tests whether an optional parameter holds the callback.
  if (
    uses.some(
      ([read, use]) => isTypeTest(use) || (use?.type === 'CallExpression' && use.callee === read),
    )
  )
    return false;
  const value = right.type === 'UnaryExpression' ? right.argument : right;
  // A default of `null` or `false` can stand for a missing callback that's passed on to a helper.
  if (value.type === 'Literal' && value.value !== null && value.value !== false) return true;
  if (DATA_LITERALS.has(value.type) || left.type !== 'Identifier') return true;
  const isOnlyTested =
    uses.length > 0 &&
    uses.every(([read, use]) => use !== undefined && 'test' in use && use.test === read);
  return (
    isOnlyTested ||
    uses.some(([, use]) => use?.type === 'BinaryExpression' && ARITHMETIC.has(use.operator))
  );
}

/** Whether the function treats all of its rest arguments alike, so the last one can't be special. */
function isRestData(syntax: Syntax, name: SyntaxNode): boolean {
  if (name.type !== 'Identifier') return false;
  if (syntax.all('UnaryExpression', 'BinaryExpression').some(isTypeTest)) return false;
  return readsOf(syntax, name).every((read) => usesItemsAlike(syntax, read));
}

function usesItemsAlike(syntax: Syntax, array: SyntaxNode): boolean {
  const use = syntax.parentOf(array);
  const outer = use && syntax.parentOf(use);
  if (use === undefined || outer === undefined) return false;
  if (use.type === 'MemberExpression') {
    const key = keyOf(use) ?? '';
    return COMBINING_ITEMS.has(key) || (KEEPING_ITEMS.has(key) && usesItemsAlike(syntax, outer));
  }
  if (use.type === 'SpreadElement') {
    if (outer.type === 'ArrayExpression') return usesItemsAlike(syntax, outer);
    const callee = outer.type === 'CallExpression' ? outer.callee : undefined;
    return callee?.type === 'MemberExpression' && syntax.textOf(callee.object) === 'Math';
  }
  return ['ForOfStatement', 'ReturnStatement', 'ArrowFunctionExpression'].includes(use.type);
}

function isTypeTest(node: SyntaxNode | undefined): boolean {
  return (
    node !== undefined && 'operator' in node && ['typeof', 'instanceof'].includes(node.operator)
  );
}
