/**
 * esbuild renames a class that mentions itself, and any declaration whose name is taken. Its `keepNames` option restores
 * the names, but by wrapping every function in a call, which is slow and hides the code's shape from `pkg/syntax`. So we
 * keep only the calls that restore the name of a renamed class or top-level function.
 */
import { type Edit, Syntax, type SyntaxNode } from '../../syntax/syntax.ts';

/** Replaces the other calls with spaces, so that the source map stays correct. */
export function withoutNeedlessNaming(code: string): string {
  if (!code.includes('__name')) return code;
  const syntax = new Syntax(code);
  const blank = (start: number, end: number): Edit => [
    start,
    end,
    code.slice(start, end).replaceAll(/[^\n]/g, ' '),
  ];
  const helper = syntax.variables.find(({ name, isTopLevel }) => isTopLevel && name === '__name');
  const calls = syntax
    .all('CallExpression')
    .filter(({ callee }) => helper !== undefined && syntax.variableOf(callee) === helper);
  return syntax.edited(
    calls.flatMap((call): readonly Edit[] => {
      const [target, name] = call.arguments;
      const parent = syntax.parentOf(call);
      if (target === undefined || name?.type !== 'Literal' || parent === undefined) return [];
      if (target.type === 'ThisExpression') {
        const block = syntax.parentOf(parent) ?? parent;
        return nameOfClassAround(syntax, block) === name.value
          ? [blank(block.start, block.end)]
          : [];
      }
      const id = parent.type === 'VariableDeclarator' ? parent.id : target;
      const variable = syntax.variableOf(id);
      if (variable?.isTopLevel === true && variable.name !== name.value && name.value !== 'default')
        return [];
      if (parent.type === 'ExpressionStatement' && target.type === 'Identifier')
        return [blank(parent.start, parent.end)];
      return [
        blank(call.start, call.callee.end),
        blank(code.lastIndexOf(',', name.start), name.end),
      ];
    }),
  );
}

function nameOfClassAround(syntax: Syntax, node: SyntaxNode | undefined): string | undefined {
  if (node === undefined) return undefined;
  const parent = syntax.parentOf(node);
  if (node.type !== 'ClassDeclaration' && node.type !== 'ClassExpression')
    return nameOfClassAround(syntax, parent);
  return (
    node.id?.name ?? (parent?.type === 'VariableDeclarator' ? syntax.textOf(parent.id) : undefined)
  );
}
