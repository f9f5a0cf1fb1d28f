/** Reads a function's source to find out whether it expects a callback after its arguments. */
import { readsArguments } from '../syntax/bindings.ts';
import { parseFunction } from '../syntax/functions.ts';
import { keyOf, type Syntax, type SyntaxNode, isFunction } from '../syntax/syntax.ts';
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

const DATA_LITERALS = new Set([
  'ArrayExpression',
  'ObjectExpression',
  'TemplateLiteral',
  'NewExpression',
]);
/** Globals that only provide data as default values, as in `Infinity` or `Date.now()`. */
const DATA_GLOBALS = new Set(['Infinity', 'NaN', 'Number', 'Math', 'Date']);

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
  if (left.type !== 'Identifier') return true;
  const reads = readsOf(syntax, left).map((read) => outermostChoice(syntax, read));
  // Node.js code often tests whether an optional parameter holds the callback.
  if (reads.some((read) => isCalled(syntax, read) || isFunctionTest(syntax, syntax.parentOf(read))))
    return false;
  if (isData(syntax, right)) return true;
  // Any other default can stand for a missing callback that's passed on to a helper or stored.
  return !isFunction(right) && reads.length > 0 && !reads.some((read) => isPassedOn(syntax, read));
}

/** Returns the largest expression that can evaluate to this value, such as `value ?? other`. */
function outermostChoice(syntax: Syntax, value: SyntaxNode): SyntaxNode {
  const use = syntax.parentOf(value);
  const isChoice =
    use?.type === 'LogicalExpression' ||
    (use?.type === 'ConditionalExpression' && use.test !== value);
  return isChoice ? outermostChoice(syntax, use) : value;
}

function isCalled(syntax: Syntax, value: SyntaxNode): boolean {
  const use = syntax.parentOf(value);
  if (use?.type === 'MemberExpression') return ['call', 'apply', 'bind'].includes(keyOf(use) ?? '');
  return use?.type === 'CallExpression' && use.callee === value;
}

function isPassedOn(syntax: Syntax, value: SyntaxNode): boolean {
  return /^(?:Call|New|Assignment|Array)Expression$|^Property$|^VariableDeclarator$/.test(
    syntax.parentOf(value)?.type ?? '',
  );
}

function isData(syntax: Syntax, value: SyntaxNode): boolean {
  if (value.type === 'Literal') return value.value !== null && value.value !== false;
  if (value.type === 'Identifier')
    return DATA_GLOBALS.has(value.name) && syntax.variableOf(value) === undefined;
  if (value.type === 'UnaryExpression')
    return value.operator !== 'void' && isData(syntax, value.argument);
  if (value.type === 'MemberExpression') return isData(syntax, value.object);
  if (value.type === 'CallExpression') return isData(syntax, value.callee);
  return value.type === 'BinaryExpression' || DATA_LITERALS.has(value.type);
}

/** Whether the function treats all of its rest arguments alike and calls none of them, so none is the callback. */
function isRestData(syntax: Syntax, name: SyntaxNode): boolean {
  if (name.type !== 'Identifier') return false;
  if (syntax.all('UnaryExpression', 'BinaryExpression').some((it) => isFunctionTest(syntax, it)))
    return false;
  if (syntax.variables.some(({ reads }) => reads.some((read) => isCalled(syntax, read))))
    return false;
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
  if (use.type === 'SpreadElement')
    return outer.type === 'ArrayExpression'
      ? usesItemsAlike(syntax, outer)
      : isCollecting(syntax, outer);
  return (
    isCollecting(syntax, use) ||
    ['ForOfStatement', 'ReturnStatement', 'ArrowFunctionExpression'].includes(use.type)
  );
}

/** Recognizes calls that take any number of items, such as `list.push(…)`, `Math.max(…)`, or `new Set(…)`. */
function isCollecting(syntax: Syntax, call: SyntaxNode): boolean {
  if (call.type === 'NewExpression') return syntax.textOf(call.callee) === 'Set';
  if (call.type !== 'CallExpression' || call.callee.type !== 'MemberExpression') return false;
  const { callee } = call;
  return (
    syntax.textOf(callee.object) === 'Math' ||
    ['push', 'unshift', 'concat'].includes(keyOf(callee) ?? '')
  );
}

/** Whether this is a `typeof` or `instanceof` test, other than one for a type of data such as `'number'`. */
function isFunctionTest(syntax: Syntax, node: SyntaxNode | undefined): boolean {
  if (node?.type === 'BinaryExpression')
    return node.operator === 'instanceof' && syntax.textOf(node.right) === 'Function';
  if (node?.type !== 'UnaryExpression' || node.operator !== 'typeof') return false;
  const use = syntax.parentOf(node);
  const sides = use?.type === 'BinaryExpression' ? [use.left, use.right] : [];
  return !sides.some((side) => side.type === 'Literal' && side.value !== 'function');
}
