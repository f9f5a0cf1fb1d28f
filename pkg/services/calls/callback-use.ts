/**
 * Reads a function's source to find out whether it expects a callback after its arguments. A spare parameter is the
 * callback if the function calls it, or hands it to code that could. The source can't always tell, so a service can also
 * say `callbacks: false`.
 *
 * This guess is frozen, because any change to it breaks some working service. Improve the warning instead.
 */
import { isArray, isRecord } from '../../core/json.ts';
import { setBounded } from '../../core/maps.ts';
import { memoizeWeakly } from '../../core/memoize.ts';
import { readsArguments } from '../../syntax/bindings.ts';
import { parseFunction } from '../../syntax/functions.ts';
import {
  isFunction,
  keyOf,
  type Syntax,
  type SyntaxNode,
  type FunctionSyntax,
} from '../../syntax/syntax.ts';
import type { Callable } from '../../wire/values/callable.ts';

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

/** Built-in functions that only read their arguments, and those that store them. */
const READING_CALL =
  /^(?:Math\.\w+|JSON\.\w+|console\.\w+|Number|String|Boolean|Date|parseInt|parseFloat)$|\.(?:slice|substring|at|join|split|repeat|padStart|padEnd|toFixed|includes|indexOf|startsWith|endsWith)$/;
const STORING_CALL = /\.(?:push|unshift|set|add)$/;

const CALLBACK_NAME = /callback|^cb\d*$/i;
/** Names that suggest a callback, but can also be data. */
const LIKELY_NAME = /^(?:done|next|reply|respond|k|fn|handler|listener|on[A-Z]\w*)\d*$/;

const builtIn = new WeakSet<Callable>();

/** Marks one of our own methods as taking a callback last, so that a node doesn't need the parser to call it. */
export function takingCallback<Method extends Callable>(method: Method): Method {
  builtIn.add(method);
  return method;
}

/**
 * Returns the position of the callback in a call with `count` arguments, or undefined if the function takes none.
 * @param self The function's `this`.
 */
export function callbackPosition(fn: Callable, count: number, self: unknown): number | undefined {
  if (builtIn.has(fn)) return count;
  if (isRecord(self) && self['callbacks'] === false) return undefined;
  const known = positionsOf(fn);
  if (!known.has(count)) setBounded(known, count, findCallback(fn, count, self), COUNTS_MAX);
  return known.get(count);
}

const positionsOf = memoizeWeakly((_fn: Callable) => new Map<number, number | undefined>());
const COUNTS_MAX = 100;

function findCallback(fn: Callable, count: number, self: unknown): number | undefined {
  const { syntax, node } = parseFunction(fn) ?? {};
  if (syntax === undefined || node === undefined || readsArguments(syntax, node)) return count;
  const position = node.params.findIndex((it, i) =>
    it.type === 'RestElement'
      ? !isRestData(syntax, it.argument, self)
      : i >= count && mayBeCallback(syntax, it, node),
  );
  return position < 0 ? undefined : Math.max(count, position);
}

/** Names the parameter that gets the callback, if only the way that it's passed on or stored suggests that it should. */
export function doubtfulCallback(fn: Callable, position: number): string | undefined {
  const { syntax, node } = builtIn.has(fn) ? {} : (parseFunction(fn) ?? {});
  const parameter = node?.params[position];
  const [name, fallback] =
    parameter?.type === 'AssignmentPattern' ? [parameter.left, parameter.right] : [parameter];
  if (syntax === undefined || name?.type !== 'Identifier' || (fallback && isFunction(fallback)))
    return undefined;
  if (CALLBACK_NAME.test(name.name) || LIKELY_NAME.test(name.name)) return undefined;
  const reads = readsOf(syntax, name).flatMap((read) =>
    throughAlias(syntax, outermostChoice(syntax, read)),
  );
  const isClear = reads.some(
    (read) => isCalled(syntax, read) || isFunctionTest(syntax, syntax.parentOf(read)),
  );
  return isClear || reads.length === 0 ? undefined : name.name;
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

function mayBeCallback(syntax: Syntax, parameter: SyntaxNode, fn: FunctionSyntax): boolean {
  const [name, fallback] =
    parameter.type === 'AssignmentPattern' ? [parameter.left, parameter.right] : [parameter];
  if (name.type !== 'Identifier') return false;
  const reads = readsOf(syntax, name).map((read) => outermostChoice(syntax, read));
  // Node.js code often tests whether an optional parameter holds the callback.
  if (reads.some((read) => isCalled(syntax, read) || isFunctionTest(syntax, syntax.parentOf(read))))
    return true;
  if (fallback !== undefined && isData(syntax, fallback)) return false;
  // A method that ignores its last parameter may never respond on purpose.
  if (reads.length === 0) return fallback === undefined && parameter === fn.params.at(-1);
  if (CALLBACK_NAME.test(name.name) || (fallback && isFunction(fallback))) return true;
  const uses = new Set(
    reads.flatMap((read) => throughAlias(syntax, read)).map((read) => useOf(syntax, read, fn)),
  );
  if (LIKELY_NAME.test(name.name)) return uses.has('passed') || uses.has('stored');
  if (fallback?.type === 'Literal' && fallback.value === false) return false;
  // A method that responds when it returns would call a stored callback too late.
  const last = fn.body.type === 'BlockStatement' ? fn.body.body.at(-1) : undefined;
  const responds = fn.async || (fallback !== undefined && last?.type === 'ReturnStatement');
  return uses.has('passed') || (uses.has('stored') && !responds);
}

/** Follows a value into the variable that it initializes, as in `const size = limit ?? this.size`. */
function throughAlias(syntax: Syntax, value: SyntaxNode): readonly SyntaxNode[] {
  const use = syntax.parentOf(value);
  if (
    use?.type !== 'VariableDeclarator' ||
    use.id.type !== 'Identifier' ||
    hasDataFallback(syntax, value)
  )
    return [value];
  return readsOf(syntax, use.id).map((read) => outermostChoice(syntax, read));
}

function hasDataFallback(syntax: Syntax, value: SyntaxNode): boolean {
  return value.type === 'LogicalExpression' && isData(syntax, value.right);
}

/** Says whether a value is passed to a function that could call it, stored for later, or only read. */
function useOf(
  syntax: Syntax,
  value: SyntaxNode,
  fn: FunctionSyntax,
): 'passed' | 'stored' | 'read' {
  const use = syntax.parentOf(value);
  if (use === undefined || hasDataFallback(syntax, value)) return 'read';
  if (isCalled(syntax, value)) return 'passed';
  if (
    value.type === 'ArrayExpression' &&
    (use.type === 'ForOfStatement' || ['forEach', 'concat'].includes(keyOf(use) ?? ''))
  )
    return 'passed';
  if (use.type === 'CallExpression' || use.type === 'NewExpression') {
    const callee = syntax.textOf(use.callee);
    if (/^this\.\w+$/.test(callee)) return 'passed';
    if (STORING_CALL.test(callee)) return 'stored';
    // A call that only reads its arguments would be pointless if nobody used its result.
    const isForEffect =
      syntax.parentOf(use)?.type === 'ExpressionStatement' && !callee.startsWith('console.');
    return READING_CALL.test(callee) && !isForEffect ? 'read' : 'passed';
  }
  if (/^(?:Property|ObjectExpression|ArrayExpression|SpreadElement)$/.test(use.type)) {
    const outer = useOf(syntax, outermostChoice(syntax, use), fn);
    return outer === 'passed' && use.type === 'Property' ? 'stored' : outer;
  }
  if (use.type === 'VariableDeclarator') return use.id.type === 'ObjectPattern' ? 'read' : 'passed';
  if (use.type === 'AssignmentExpression') {
    const fallsBackToData = use.left === value && isData(syntax, use.right);
    return /^(?:\|\||\?\?)?=$/.test(use.operator) && !fallsBackToData ? 'stored' : 'read';
  }
  const isReturned = use.type === 'ReturnStatement' || use.type === 'ArrowFunctionExpression';
  return use.type === 'AssignmentPattern' || (isReturned && syntax.functionAround(value) !== fn)
    ? 'stored'
    : 'read';
}

/** Returns the largest expression that can evaluate to this value, such as `value ?? other`. */
function outermostChoice(syntax: Syntax, value: SyntaxNode): SyntaxNode {
  const use = syntax.parentOf(value);
  const isChoice =
    use?.type === 'LogicalExpression' ||
    use?.type === 'SequenceExpression' ||
    (use?.type === 'ConditionalExpression' && use.test !== value);
  return isChoice ? outermostChoice(syntax, use) : value;
}

function isCalled(syntax: Syntax, value: SyntaxNode): boolean {
  const use = syntax.parentOf(value);
  if (use?.type === 'MemberExpression') return ['call', 'apply', 'bind'].includes(keyOf(use) ?? '');
  return use?.type === 'CallExpression' && use.callee === value;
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
function isRestData(syntax: Syntax, name: SyntaxNode, self: unknown): boolean {
  if (name.type !== 'Identifier') return false;
  if (syntax.all('UnaryExpression', 'BinaryExpression').some((it) => isFunctionTest(syntax, it)))
    return false;
  if (syntax.variables.some(({ reads }) => reads.some((read) => isCalled(syntax, read))))
    return false;
  return readsOf(syntax, name).every((read) => usesItemsAlike(syntax, read, self));
}

function usesItemsAlike(syntax: Syntax, array: SyntaxNode, self: unknown): boolean {
  const use = syntax.parentOf(array);
  const outer = use && syntax.parentOf(use);
  if (use === undefined || outer === undefined) return false;
  if (use.type === 'MemberExpression') {
    const key = keyOf(use) ?? '';
    return (
      COMBINING_ITEMS.has(key) || (KEEPING_ITEMS.has(key) && usesItemsAlike(syntax, outer, self))
    );
  }
  if (use.type === 'SpreadElement')
    return outer.type === 'ArrayExpression'
      ? usesItemsAlike(syntax, outer, self)
      : isCollecting(syntax, outer) || addsToOwnArray(outer, self);
  return (
    isCollecting(syntax, use) ||
    ['ForOfStatement', 'ReturnStatement', 'ArrowFunctionExpression'].includes(use.type)
  );
}

/** Recognizes `this.items.push(…)` if that field is an array. Anything else with a `push` method may be a task queue. */
function addsToOwnArray(call: SyntaxNode, self: unknown): boolean {
  if (call.type !== 'CallExpression' || call.callee.type !== 'MemberExpression') return false;
  const { object } = call.callee;
  return (
    object.type === 'MemberExpression' &&
    object.object.type === 'ThisExpression' &&
    isRecord(self) &&
    isArray(self[keyOf(object) ?? ''])
  );
}

/** Recognizes calls that take any number of items, such as `[].concat(…)`, `Math.max(…)`, or `new Set(…)`. */
function isCollecting(syntax: Syntax, call: SyntaxNode): boolean {
  if (call.type === 'NewExpression') return syntax.textOf(call.callee) === 'Set';
  if (call.type !== 'CallExpression' || call.callee.type !== 'MemberExpression') return false;
  const { callee } = call;
  return (
    syntax.textOf(callee.object) === 'Math' ||
    (callee.object.type === 'ArrayExpression' && callee.object.elements.length === 0)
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
