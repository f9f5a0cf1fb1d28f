/** Rewrites `let a = 1` and `a = 1` to use destructuring. */
import type { AnyNode } from 'acorn';
import { chooseOne, chooseSome } from './choose.ts';
import type { Change } from './subject.ts';
import { applyEdits, insert, nodesIn, parseModule } from './syntax.ts';

const BRACKETS = [
  ['[', ']'],
  ['{ item: ', ' }'],
] as const;

interface Binding {
  readonly node: AnyNode;
  readonly target: AnyNode;
  readonly value: AnyNode;
}

export const destructure: Change = ({ source, experiment }, random) => {
  if (source === undefined) return undefined;
  const bindings = nodesIn(parseModule(source))
    .flatMap(bindingsOf)
    .filter(({ target }) => target.type === 'Identifier');
  if (bindings.length === 0) return undefined;
  const chosen = chooseSome(random, bindings, 2 * bindings.length);
  const edits = chosen.flatMap(({ node, target, value }) => {
    const [open, close] = chooseOne(random, BRACKETS);
    // Wrap an assignment in `void (...)`, because a statement that starts with `[` or `{` could be parsed differently.
    const [before, after] = node.type === 'AssignmentExpression' ? ['void (', ')'] : ['', ''];
    return [
      insert(target.start, before + open),
      insert(target.end, close),
      insert(value.start, `${open}(`),
      insert(value.end, `)${close}${after}`),
    ];
  });
  const names = chosen.map(({ target }) => source.slice(target.start, target.end));
  const description = `destructured ${[...new Set(names)].join(', ')}`;
  return { experiment, source: applyEdits(source, edits), description };
};

/**
 * Returns the declaration or assignment in an AST node, if any. Assignments inside larger expressions are skipped,
 * because destructuring would change what they evaluate to.
 */
function bindingsOf(node: AnyNode): Binding[] {
  if (node.type === 'VariableDeclarator' && node.init)
    return [{ node, target: node.id, value: node.init }];
  if (node.type !== 'ExpressionStatement') return [];
  const { expression } = node;
  if (expression.type !== 'AssignmentExpression' || expression.operator !== '=') return [];
  return [{ node: expression, target: expression.left, value: expression.right }];
}
