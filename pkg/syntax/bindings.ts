/** Connects values to the variables that hold them, so that an alias or a destructured name acts like the original. */
import {
  isFunction,
  keyOf,
  type FunctionSyntax,
  type NodeOfType,
  type Syntax,
  type SyntaxNode,
} from './syntax.ts';

/** Returns the name or pattern that a declaration initializes with this value, as `a` in `const [a] = [value]`. */
export function patternFor(syntax: Syntax, value: SyntaxNode): SyntaxNode | undefined {
  const parent = syntax.parentOf(value);
  if (parent?.type === 'VariableDeclarator') return parent.init === value ? parent.id : undefined;
  if (parent?.type === 'AssignmentPattern') return parent.right === value ? parent.left : undefined;
  const literal = parent?.type === 'Property' ? syntax.parentOf(parent) : parent;
  if (literal?.type !== 'ArrayExpression' && literal?.type !== 'ObjectExpression') return undefined;
  const pattern = patternFor(syntax, literal);
  return pattern && pairsOf(pattern, literal).find((pair) => pair[1] === value)?.[0];
}

/** The inverse of `patternFor`. A default value doesn't count, because the name could get a different value. */
function valueFor(syntax: Syntax, pattern: SyntaxNode): SyntaxNode | undefined {
  const parent = syntax.parentOf(pattern);
  if (parent?.type === 'VariableDeclarator') return parent.init ?? undefined;
  const outer = parent?.type === 'Property' ? syntax.parentOf(parent) : parent;
  if (outer?.type !== 'ArrayPattern' && outer?.type !== 'ObjectPattern') return undefined;
  const literal = valueFor(syntax, outer);
  return literal && pairsOf(outer, literal).find((pair) => pair[0] === pattern)?.[1];
}

/** Matches the parts of a pattern with the parts of a literal. Omits any part that doesn't have exactly one match. */
function pairsOf(
  pattern: SyntaxNode,
  literal: SyntaxNode,
): readonly (readonly [target: SyntaxNode, value: SyntaxNode])[] {
  const targets = partsOf(pattern);
  const values = partsOf(literal);
  if (pattern.type.replace('Pattern', 'Expression') !== literal.type) return [];
  return [...targets].flatMap(([key, target]) => {
    const value = values.get(key);
    return value === undefined ? [] : [[target, value]];
  });
}

/** Returns the items of an array or object by key, or nothing if any key is unknown or repeated. */
function partsOf(node: SyntaxNode): ReadonlyMap<string | number | undefined, SyntaxNode> {
  const items = 'elements' in node ? node.elements : 'properties' in node ? node.properties : [];
  const parts = new Map<string | number | undefined, SyntaxNode>();
  for (const [index, item] of items.entries()) {
    if (item === null) continue;
    if (item.type === 'SpreadElement' || item.type === 'RestElement') return new Map();
    const key = item.type === 'Property' ? keyOf(item) : index;
    if (key === undefined || parts.has(key)) return new Map();
    parts.set(key, item.type === 'Property' ? item.value : item);
  }
  return parts;
}

/** Follows a name to the expression or function declaration that defines it, if the name is never reassigned. */
export function definitionOf(syntax: Syntax, node: SyntaxNode): SyntaxNode {
  const seen = new Set([node]);
  let latest = node;
  for (latest of seen) {
    const { declaration, isReassigned, isParameter } = syntax.variableOf(latest) ?? {};
    if (declaration === undefined || isReassigned === true || isParameter === true) break;
    const parent = syntax.parentOf(declaration);
    const value =
      parent !== undefined && isFunction(parent) ? parent : valueFor(syntax, declaration);
    if (value !== undefined) seen.add(value);
  }
  return latest;
}

/** The property that an expression reads. */
export interface PropertyRead {
  readonly key: string | undefined;
  /** The name of the global that has the property, such as `Math`. Undefined for any other object. */
  readonly global: string | undefined;
}

/** Recognizes `Math.floor`, and also `floor` after `const floor = Math.floor` or `const { floor } = Math`. */
export function propertyReadBy(syntax: Syntax, node: SyntaxNode): PropertyRead | undefined {
  const globalOf = (object: SyntaxNode | undefined): string | undefined => {
    const name = object && definitionOf(syntax, object);
    return name?.type === 'Identifier' && !syntax.variableOf(name) ? name.name : undefined;
  };
  const value = definitionOf(syntax, node);
  if (value.type === 'MemberExpression')
    return { key: keyOf(value), global: globalOf(value.object) };
  const { declaration, isReassigned } = syntax.variableOf(value) ?? {};
  const property = declaration && syntax.parentOf(declaration);
  const pattern = property && syntax.parentOf(property);
  if (property?.type !== 'Property' || pattern === undefined || isReassigned === true)
    return undefined;
  return { key: keyOf(property), global: globalOf(valueFor(syntax, pattern)) };
}

/** Returns the name or pattern that receives an argument. Undefined if the function may get it in some other way. */
export function parameterFor(
  syntax: Syntax,
  callee: FunctionSyntax,
  call: NodeOfType<'CallExpression'>,
  argument: SyntaxNode,
): SyntaxNode | undefined {
  const isSpread = call.arguments.some(({ type }) => type === 'SpreadElement');
  if (isSpread || readsArguments(syntax, callee)) return undefined;
  const parameter = callee.params[call.arguments.findIndex((it) => it === argument)];
  return parameter?.type === 'AssignmentPattern' ? parameter.left : parameter;
}

export function readsArguments(syntax: Syntax, owner: FunctionSyntax): boolean {
  return syntax.variables.some(
    (it) => it.owner === owner && it.declaration === undefined && it.reads.length > 0,
  );
}

/** Whether an expression is assigned to, incremented, or deleted. */
export function isWritten(syntax: Syntax, node: SyntaxNode): boolean {
  const parent = syntax.parentOf(node);
  if (parent === undefined) return false;
  if (parent.type === 'ChainExpression') return isWritten(syntax, parent);
  if (parent.type === 'Property')
    return parent.value === node && syntax.parentOf(parent)?.type === 'ObjectPattern';
  if (parent.type === 'UnaryExpression') return parent.operator === 'delete';
  if (parent.type === 'BinaryExpression' || parent.type === 'LogicalExpression') return false;
  if ('left' in parent) return parent.left === node;
  return ['UpdateExpression', 'ArrayPattern', 'RestElement'].includes(parent.type);
}
