/** Parses JavaScript and edits it in place, so that the rest of the text stays as it was. */
import { parse, type AnyNode, type Identifier, type Program } from 'acorn';

export interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

export function parseModule(source: string): Program {
  return parse(source, { ecmaVersion: 'latest', sourceType: 'module', ranges: true });
}

/** Lists an AST node and all its descendants. */
export function nodesIn(root: AnyNode): AnyNode[] {
  const children = Object.values(root)
    .flat()
    .filter((value): value is AnyNode => typeof value?.type === 'string');
  return [root, ...children.flatMap(nodesIn)];
}

/** Returns the name of the property that an AST node reads or defines, unless the name is computed or private. */
export function propertyNameOf(node: AnyNode): Identifier | undefined {
  if (!('computed' in node) || node.computed) return undefined;
  const key = node.type === 'MemberExpression' ? node.property : node.key;
  return key.type === 'Identifier' ? key : undefined;
}

/** Returns the positions of shorthand properties, as in `{ a }`, where one word is both a key and a variable. */
export function shorthandsIn(nodes: readonly AnyNode[]): ReadonlySet<number> {
  const shorthands = nodes.filter((node) => node.type === 'Property' && node.shorthand);
  return new Set(shorthands.map(({ start }) => start));
}

export function insert(at: number, text: string): Edit {
  return { start: at, end: at, text };
}

export function replace({ start, end }: AnyNode, text: string): Edit {
  return { start, end, text };
}

/** Applies edits that don't overlap. */
export function applyEdits(source: string, edits: readonly Edit[]): string {
  return edits
    .toSorted((a, b) => b.start - a.start)
    .reduce((code, { start, end, text }) => code.slice(0, start) + text + code.slice(end), source);
}
