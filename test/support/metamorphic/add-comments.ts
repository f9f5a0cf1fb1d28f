/** Adds comments to a protocol that Murmuration's source analysis could mistake for code. */
import type { AnyNode } from 'acorn';
import { chooseOne, chooseSome } from './choose.ts';
import type { Change } from './subject.ts';
import { applyEdits, insert, nodesIn, parseModule } from './syntax.ts';

const TEXTS = [
  'Waits for a random time.',
  'Math.random() > 0.5',
  'Calls node.decide(value) and node.after(10, "retry").',
  'Ignores its arguments.',
  'x instanceof Set || x instanceof Map',
  'Symbol.iterator, Object.defineProperty(a, b), and new WeakMap()',
  'See #12, and this.#count.',
  'Neither this nor super is used here.',
  'Date.now(), node.now, async, await, yield, and eval',
  'It\'s an unbalanced { ( [ ` " comment.',
  'var count = 0; count++; class Old {}',
  'größer als 値',
];

/**
 * The comment styles to insert. We include one that starts with `!` because esbuild keeps those. It drops most other
 * comments, except inside literals and calls.
 */
const STYLES: readonly ((text: string) => string)[] = [
  (text) => `// ${text}\n`,
  (text) => `/* ${text} */ `,
  (text) => `/**\n * ${text}\n */\n`,
  (text) => `/*! ${text} */\n`,
];

export const addComments: Change = ({ source, experiment }, random) => {
  if (source === undefined) return undefined;
  const places = nodesIn(parseModule(source)).flatMap(itemsOf);
  const edits = chooseSome(random, places, 16).map(({ start }) =>
    insert(start, chooseOne(random, STYLES)(chooseOne(random, TEXTS))),
  );
  const description = `added comments (${edits.length})`;
  return { experiment, source: applyEdits(source, edits), description };
};

/** Lists the children of an AST node that we can safely put a comment and a line break in front of. */
function itemsOf(node: AnyNode): readonly AnyNode[] {
  if (node.type === 'ObjectExpression' || node.type === 'ObjectPattern') return node.properties;
  if (node.type === 'CallExpression') return node.arguments;
  return 'body' in node && Array.isArray(node.body) ? node.body : [];
}
