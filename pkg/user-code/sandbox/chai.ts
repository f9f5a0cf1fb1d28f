/**
 * Finds Chai's code in a bundle. Chai remembers nothing from one assertion to the next, so its variables aren't part of a
 * node's state. Watching them would be slow, and their proxies would keep the model checker from ever passing.
 */
import { memoizeWeakly } from '../../core/memoize.ts';
import type { Syntax, SyntaxNode } from '../../syntax/syntax.ts';

/** The bundler starts each file's code with a comment that has its path. */
const CHAI_FILE = /^\/\/ (?:.*\/)?node_modules\/chai\/.*\n[^]*?(?=^\/\/ )/gm;

const filesIn = memoizeWeakly(({ code }: Syntax) => [...code.matchAll(CHAI_FILE)]);

export function isInChai(syntax: Syntax, node: SyntaxNode | undefined): boolean {
  const start = node?.start ?? 0;
  return filesIn(syntax).some((file) => start > file.index && start < file.index + file[0].length);
}
