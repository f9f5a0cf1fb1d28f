/** Renames message fields, along with every other property that has the same name. */
import type { AnyNode } from 'acorn';
import { chooseRenames, formatRenames } from './choose.ts';
import type { Change, Experiment } from './subject.ts';
import {
  applyEdits,
  nodesIn,
  parseModule,
  propertyNameOf,
  replace,
  shorthandsIn,
} from './syntax.ts';

/**
 * The new field names. We avoid inherited names such as `toString`, because a missing field must still read as
 * undefined.
 */
const NAMES = ['größe', 'étape', 'тип', '値', '$ref', '__tag', 'random', 'after', 'now', 'stack'];

/**
 * Property names in the node API and in the arguments to checks. We don't rename a message field that has one of these
 * names, because that would rename the API property too.
 */
const API_NAMES = new Set(
  `id ids self peers up input inputs settings state f n start message timer request down back name args answer
   send broadcast after cancel decide emit save pick random now log
   node nodes living facts requests at text data decided decision`.split(/\s+/),
);

const BUILT_IN_PROTOTYPES = [Array.prototype, String.prototype, Map.prototype, Set.prototype];

export const renameFields: Change = ({ source, experiment }, random) => {
  if (source === undefined) return undefined;
  const nodes = nodesIn(parseModule(source));
  const properties = nodes.flatMap((node) => propertyNameOf(node) ?? []);
  const reserved = reservedNames(experiment, nodes);
  const fields = messageFields(nodes).filter(
    (name) => !reserved.has(name) && !BUILT_IN_PROTOTYPES.some((prototype) => name in prototype),
  );
  const free = NAMES.filter((name) => !properties.some((other) => other.name === name));
  const renames = chooseRenames(random, fields, free, 4);
  if (renames.size === 0) return undefined;

  const shorthands = shorthandsIn(nodes);
  const edits = properties
    .filter(({ name }) => renames.has(name))
    .map((key) => {
      const name = renames.get(key.name)!;
      return replace(key, shorthands.has(key.start) ? `${name}: ${key.name}` : name);
    });
  const description = `renamed the fields ${formatRenames(renames)}`;
  return { experiment, source: applyEdits(source, edits), description };
};

/** Lists the keys of the object literals that are passed to `send` and `broadcast`. */
function messageFields(nodes: readonly AnyNode[]): string[] {
  return nodes
    .filter((node) => node.type === 'CallExpression')
    .filter(({ callee }) => ['send', 'broadcast'].includes(propertyNameOf(callee)?.name ?? ''))
    .flatMap((call) => call.arguments.filter((argument) => argument.type === 'ObjectExpression'))
    .flatMap((message) => message.properties.flatMap((field) => propertyNameOf(field)?.name ?? []));
}

/**
 * Lists the names that aren't safe to rename, because the API, the experiment, or a string literal may refer to them.
 */
function reservedNames(experiment: Experiment, nodes: readonly AnyNode[]): ReadonlySet<string> {
  const { protocol, faults } = experiment;
  return new Set([
    ...API_NAMES,
    ...(JSON.stringify(experiment).match(/\w+/g) ?? []),
    // Reserve every string literal, because it could be used as a computed key.
    ...nodes.flatMap((node) => (node.type === 'Literal' ? String(node.value) : [])),
    // Reserve the argument names of the requests that `protocol.load` generates.
    ...(protocol?.load === undefined ? [] : ['key', 'value', 'from', 'to']),
    // Reserve `kind` and `type`, because Byzantine strategies and random restarts read those message fields.
    ...((faults?.liars ?? faults?.random) === undefined ? [] : ['kind', 'type']),
  ]);
}
