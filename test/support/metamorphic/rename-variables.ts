/** Gives variables, functions, and classes legal names that could confuse a naive source code analysis. */
import type { AnyNode } from 'acorn';
import { analyze } from 'eslint-scope';
import { chooseRenames, formatRenames } from './choose.ts';
import type { Change } from './subject.ts';
import { applyEdits, nodesIn, parseModule, replace, shorthandsIn } from './syntax.ts';

const NAMES = [
  // Names that aren't ASCII.
  ['größter', 'délai', 'число', '状態', 'Δ', '𝑥'],
  // Names that resemble a bundler's helpers.
  ['__count', 'vote_exports', 'init_x', 'require_x', 'source_default', '$', '$1', '_'],
  // Names from the node API.
  ['random', 'after', 'decide', 'now', 'send'],
  // Names that mean something elsewhere in JavaScript.
  ['module', 'exports', 'constructor', 'toString', '__proto__', 'Symbol', 'Date', 'async', 'of'],
].flat();

export const renameVariables: Change = ({ source, experiment }, random) => {
  if (source === undefined) return undefined;
  const program = parseModule(source);
  const nodes = nodesIn(program);
  const { scopes } = analyze(program as never, { ecmaVersion: 2022, sourceType: 'module' });
  const variables = scopes.flatMap((scope) => scope.variables).filter(({ defs }) => defs.length);

  // Choose only names that the file doesn't use yet, so that renaming can't introduce shadowing.
  const references = scopes.flatMap((scope) => scope.references);
  const taken = [...variables, ...references.map(({ identifier }) => identifier)];
  const free = NAMES.filter((name) => !taken.some((other) => other.name === name));

  // Exclude parameters half of the time. They'd otherwise crowd out the less numerous variables that can hold state.
  const declared = variables.filter(({ defs }) => defs[0]?.type !== 'Parameter');
  const candidates = declared.length > 0 && random.chance(0.5) ? declared : variables;
  const oldNames = candidates.map(({ name }) => name);
  const renames = chooseRenames(random, oldNames, free, 12);

  const shorthands = shorthandsIn(nodes);
  const uses = variables
    .filter(({ name }) => renames.has(name))
    .flatMap((variable) => [
      ...variable.identifiers,
      ...variable.references.map(({ identifier }) => identifier),
    ]);
  const edits = [...new Set(uses)].map((use) => {
    const node = use as AnyNode;
    const name = renames.get(use.name)!;
    return replace(node, shorthands.has(node.start) ? `${use.name}: ${name}` : name);
  });
  const description = `renamed the variables ${formatRenames(renames)}`;
  return { experiment, source: applyEdits(source, edits), description };
};
