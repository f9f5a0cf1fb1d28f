/**
 * Rewrites a bundle so that we can observe what its code does. Edits never add lines, so the source map's line numbers
 * stay correct.
 */
import type { Edit, NodeOfType, Syntax, SyntaxNode } from '../../syntax/syntax.ts';

/** The key of the function that returns an arrow function's `this`. See `withVisibleThis`. */
export const THIS_KEY = 'murmuration$this';

/** The parameter through which a rewritten module gets its `ModuleProbe`. */
export const PROBE = 'murmuration$probe';
const ERROR = 'murmuration$error';

export interface ModuleProbe {
  /** Called for each hidden variable that comes into being. Only set while the module loads. */
  expose: ((site: string, offset: number, read: () => unknown, owner?: object) => void) | undefined;
  /** Called before each read of a trapped variable, with its value or its owner. Returns that argument. */
  readonly onRead: (site: string, value: unknown) => unknown;
  /** Called with each error that a `catch` clause catches. */
  readonly onCatch: (error: unknown) => void;
}

export type ModuleFunction<Result = void> = (
  module: object,
  exports: object,
  probe?: ModuleProbe,
  global?: object,
) => Result;

/** Returns the source of a `ModuleFunction` that runs `code` and then `epilogue`. */
export function moduleSource(code: string, epilogue: string, isStrict = true): string {
  return `(function (module, exports, ${PROBE}, globalThis) {${isStrict ? '"use strict";' : ''}${code}\n;${epilogue}})`;
}

/** Makes the code report every error that it catches, and every read of the given top-level variables. */
export function withProbes(
  syntax: Syntax,
  trapped: readonly string[],
  more: readonly Edit[],
): string {
  const reads = syntax.variables
    .filter(({ name, isTopLevel }) => isTopLevel && trapped.includes(name))
    .flatMap((variable) => variable.reads);
  return syntax.edited([
    ...syntax.all('CatchClause').flatMap(reportCatch),
    ...more,
    ...reads.flatMap((read) => reportRead(syntax, read, read.name)),
  ]);
}

const report = (error: string): string => `{ ${PROBE}?.onCatch(${error});`;

function reportCatch({ param, body }: NodeOfType<'CatchClause'>): readonly Edit[] {
  const [opening, inside] = [body.start, body.start + 1];
  if (!param) return [[opening, inside, `(${ERROR}) ${report(ERROR)}`]];
  if (param.type === 'Identifier') return [[opening, inside, report(param.name)]];
  return [
    [param.start, param.start, `${ERROR}) ${report(ERROR)} let `],
    [param.end, inside, ` = ${ERROR};`],
  ];
}

export function reportRead(
  syntax: Syntax,
  read: NodeOfType<'Identifier'>,
  site: string,
): readonly Edit[] {
  const parent = syntax.parentOf(read);
  // In `a++` and `a += 1`, the name has to remain a valid assignment target.
  const isTarget =
    parent?.type === 'UpdateExpression' ||
    (parent?.type === 'AssignmentExpression' && parent.left === read);
  const { start, end } = isTarget ? parent : read;
  const key = parent?.type === 'Property' && parent.shorthand ? `${read.name}: ` : '';
  return [
    [start, start, `${key}(${PROBE}.onRead("${site}", ${read.name}), `],
    [end, end, ')'],
  ];
}

/** Gives each arrow function that uses `this` a property that returns it, because the debugger can't read it. */
export function withVisibleThis(syntax: Syntax): string {
  return syntax.edited(
    arrowsUsingThis(syntax).flatMap(({ start, end }): Edit[] => [
      [start, start, 'Object.assign('],
      [end, end, `, { ${THIS_KEY}: () => this })`],
    ]),
  );
}

export function arrowsUsingThis(syntax: Syntax): readonly SyntaxNode[] {
  const arrows = new Set<SyntaxNode>();
  for (const use of syntax.all('ThisExpression', 'Super')) {
    for (let it = syntax.parentOf(use); it && !hasOwnThis(it); it = syntax.parentOf(it))
      if (it.type === 'ArrowFunctionExpression') arrows.add(it);
  }
  return [...arrows];
}

function hasOwnThis({ type }: SyntaxNode): boolean {
  return [
    'FunctionDeclaration',
    'FunctionExpression',
    'PropertyDefinition',
    'StaticBlock',
  ].includes(type);
}
