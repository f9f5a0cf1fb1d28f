/** Adds declarations that nothing uses. */
import { chooseOne, chooseSome } from './choose.ts';
import type { Change } from './subject.ts';
import { applyEdits, insert, nodesIn, parseModule } from './syntax.ts';

/** Expressions with no side effects, keyed by the name of the variable that will hold them. */
const UNUSED = Object.entries({
  unusedIsSet: '(x) => x instanceof Set || x instanceof Map',
  unusedCoin: '() => (Math.random() < 0.5 ? 0 : 1)',
  unusedTag: "() => Symbol('tag')",
  unusedCache: '() => new WeakMap()',
  unusedDecide: '(node) => node.decide(0)',
  unusedClock: '(node) => Date.now() - node.now',
  unusedHide: "(x) => Object.defineProperty(x, 'hidden', { value: 1 })",
  unusedCounter: '() => { let count = 0; return () => ++count; }',
  unusedAsync: 'async (x) => { try { await x; } catch { return null; } }',
  unusedGenerator: 'function* () { yield arguments.length; }',
  unusedClass: 'class { #count = 0; next() { return ++this.#count; } }',
  unusedTable: '[1, 2, 3]',
  unusedPattern: '/random|["\'`{]/',
  unusedText: '`\nvar random = Math.random();\n} catch {\n`',
});

export const addUnusedCode: Change = ({ source, experiment }, random) => {
  if (source === undefined) return undefined;
  const program = parseModule(source);
  const blocks = nodesIn(program).filter((node) => node.type === 'BlockStatement');
  const additions = chooseSome(random, UNUSED, 3).map(([name, value]) => {
    const declaration = `const ${name} = ${value};\n`;
    if (blocks.length > 0 && random.chance(0.25))
      return { what: `local ${name}`, at: chooseOne(random, blocks).start + 1, text: declaration };
    // Export the declaration most of the time, because esbuild would usually remove it as unused otherwise.
    const prefix = random.chance(0.8) ? 'export ' : '';
    const at = chooseOne(random, program.body).start;
    return { what: prefix + name, at, text: prefix + declaration };
  });
  const edits = additions.map(({ at, text }) => insert(at, text));
  const description = `added ${additions.map(({ what }) => what).join(', ')}`;
  return { experiment, source: applyEdits(source, edits), description };
};
