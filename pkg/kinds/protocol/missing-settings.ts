/** Finds the settings that a protocol's code computes with, but that the experiment doesn't give it. */
import { isRecord, type Json } from '../../core/json.ts';
import { memoizeWeakly } from '../../core/memoize.ts';
import { patternFor } from '../../syntax/bindings.ts';
import { keyOf, Syntax, type SyntaxNode } from '../../syntax/syntax.ts';

/** Returns a sentence for each one. JavaScript only makes them `undefined`, which shows up as some other error. */
export function missingSettings(code: string | undefined, settings: Json): readonly string[] {
  if (code?.includes('settings') !== true) return [];
  return requiredIn(Syntax.of(code))
    .filter((key) => !isRecord(settings) || !Object.hasOwn(settings, key))
    .map(
      (key) => `Your code computes with settings.${key}, but protocol.settings.${key} isn't set.`,
    );
}

/** A setting is optional if the code ever tests it, gives it a default, or compares it with a constant. */
const requiredIn = memoizeWeakly((syntax: Syntax): readonly string[] => {
  const fields = syntax
    .all('MemberExpression', 'Property')
    .filter((field) => keyOf(field) === 'settings')
    .flatMap((field) => usesOf(syntax, field))
    .flatMap((use) => fieldsOf(syntax, use));
  return [...Map.groupBy(fields, keyOf)].flatMap(([key, same]) => {
    const roles = new Set(
      same.flatMap((field) => usesOf(syntax, field)).map((use) => roleOf(syntax, use)),
    );
    return key !== undefined && roles.has('computed') && !roles.has('tested') ? key : [];
  });
});

/** Returns the places where a field's value is used, directly or through a variable. */
function usesOf(syntax: Syntax, field: SyntaxNode): readonly SyntaxNode[] {
  const value = field.type === 'Property' ? field.value : field;
  const target = patternFor(syntax, value) ?? value;
  const reads = syntax.variableOf(target)?.reads;
  return reads?.map((read) => patternFor(syntax, read) ?? read) ?? [target];
}

function fieldsOf(syntax: Syntax, object: SyntaxNode): readonly SyntaxNode[] {
  if (object.type === 'ObjectPattern') return object.properties;
  const parent = syntax.parentOf(object);
  return parent?.type === 'MemberExpression' && parent.object === object ? [parent] : [];
}

function roleOf(syntax: Syntax, use: SyntaxNode): 'computed' | 'tested' | undefined {
  const parent = syntax.parentOf(use);
  if (use.type === 'AssignmentPattern' || parent === undefined) return 'tested';
  if (parent.type === 'BinaryExpression') {
    const other = parent.left === use ? parent.right : parent.left;
    const isConstant =
      other.type === 'Literal' || /^(?:undefined|void 0)$/.test(syntax.textOf(other));
    return /^[=!]=/.test(parent.operator) && isConstant ? 'tested' : 'computed';
  }
  if (parent.type === 'CallExpression')
    return /^Math\.|\.after$/.test(syntax.textOf(parent.callee)) ? 'computed' : undefined;
  const isTest = 'test' in parent && parent.test === use;
  return isTest || parent.type === 'LogicalExpression' || parent.type === 'UnaryExpression'
    ? 'tested'
    : undefined;
}
