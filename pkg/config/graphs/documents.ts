/** Reads the structured graph formats: JSON, GML, GraphML, and GEXF. */
import { errorText } from '../../core/errors.ts';
import { isRecord, isArray, propertiesOf } from '../../core/json.ts';
import { loadDependency } from '../../experiment/dependency.ts';
import { GraphBuilder, type GraphOptions, type NamedGraph } from './named-graph.ts';
import type * as sax from 'sax';
import { DataFileError } from '../tables/readings.ts';

/** Reads NetworkX or D3 node-link data, a list of pairs, or a map from each node to its neighbors. */
export function readJsonGraph(text: string, options: GraphOptions): NamedGraph {
  const data: unknown = parseJson(text);
  const top = isRecord(data) ? data : { edges: data };
  const { vertices = [], nodes = vertices, links, edges = links } = top;
  const directed =
    options.directed ??
    (top['directed'] === true || propertiesOf(top['options'])['type'] === 'directed');
  const graph = new GraphBuilder();
  if (!isArray(edges) || !isArray(nodes)) {
    for (const [from, neighbours] of Object.entries(top)) {
      if (!isArray(neighbours) || from === 'nodes' || from === 'vertices')
        throw new DataFileError(
          `The JSON in this file doesn't describe a graph. Expected {"nodes": [...], "links": [...]} or a list of pairs.`,
        );
      graph.node(from);
      for (const to of neighbours) graph.edge(from, nameIn(to, `a neighbor of ${from}`), directed);
    }
    return graph.finish();
  }
  const names = nodes.map((node, i) =>
    nameIn(
      isRecord(node) ? (node['id'] ?? node['key'] ?? node['name'] ?? i) : node,
      `node ${i + 1}`,
    ),
  );
  const known = new Set(names);
  for (const name of names) graph.node(name);
  const ends = edges.map((edge): readonly unknown[] => {
    if (isArray(edge) && edge.length > 3)
      throw new DataFileError('Each list in the JSON must be a pair or a row of a 0/1 matrix.');
    return isRecord(edge)
      ? [edge['source'] ?? edge['from'], edge['target'] ?? edge['to']]
      : [edge].flat();
  });
  // Detect endpoints that are indexes into the node list, which is how older versions of D3 refer to nodes.
  const arePlaces =
    known.size > 0 &&
    ends.some(([from, to]) =>
      [from, to].some((end) => typeof end === 'number' && !known.has(`${end}`)),
    );
  const nameOf = (end: unknown, i: number): string => {
    const name = nameIn(arePlaces ? names[Number(end)] : end, `an endpoint of edge ${i + 1}`);
    if (known.size > 0 && !known.has(name))
      throw new DataFileError(`An edge refers to "${name}", which isn't in the file's node list.`);
    return name;
  };
  for (const [i, [from, to]] of ends.entries())
    graph.edge(nameOf(from, i), nameOf(to, i), directed);
  return graph.finish();
}

function nameIn(value: unknown, what: string): string {
  if (typeof value === 'string' || typeof value === 'number') return `${value}`;
  if (isArray(value)) return `(${value.join(', ')})`;
  throw new DataFileError(`Expected a name or a number for ${what}.`);
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new DataFileError(
      `The file isn't valid JSON: ${errorText(error).replaceAll(/\s+/g, ' ').slice(0, 200)}`,
    );
  }
}

export function readGml(text: string, options: GraphOptions): NamedGraph {
  const graph = new GraphBuilder();
  const labels = new Map<string, string>();
  const edges: ReadonlyMap<string, string>[] = [];
  const open: { readonly name: string; readonly fields: Map<string, string> }[] = [];
  let key: string | undefined;
  let directed = false;
  for (const [token] of text.matchAll(/"[^"]*"|#.*|[[\]]|[^\s[\]]+/g)) {
    if (token.startsWith('#')) continue;
    if (token === ']') {
      const { name = '', fields = new Map<string, string>() } = open.pop() ?? {};
      if (name === 'graph') directed = fields.get('directed') === '1';
      if (open.length !== 1) continue;
      if (name === 'edge') edges.push(fields);
      if (name !== 'node') continue;
      const id = nameIn(fields.get('id'), "a node's ID");
      graph.node(id);
      labels.set(id, fields.get('label') ?? fields.get('name') ?? '');
    } else if (key === undefined) {
      key = token;
    } else {
      if (token === '[') open.push({ name: key, fields: new Map() });
      else
        open.at(-1)?.fields.set(
          key,
          token
            .replaceAll('"', '')
            .replaceAll(/&#(\d{1,5});/g, (_, code) => String.fromCodePoint(Number(code))),
        );
      key = undefined;
    }
  }
  if (open.length > 0) throw new DataFileError('The GML file is missing a closing bracket.');
  for (const fields of edges) {
    const [from = '', to = ''] = ['source', 'target'].map((end) =>
      nameIn(fields.get(end), `the ${end} of an edge`),
    );
    graph.edge(from, to, options.directed ?? directed);
  }
  return graph.finish(labels);
}

/** Reads GraphML or GEXF. Both use the same elements for nodes and edges. */
export function readXmlGraph(text: string, options: GraphOptions): NamedGraph {
  const { parser } = loadDependency('sax');
  const xml = parser(true);
  const graph = new GraphBuilder();
  const labels = new Map<string, string>();
  let [root, isDirected, labelKey] = ['', false, ''];
  /** The node whose label is being read, and the most recently opened node. */
  let [labelled, latest]: (string | undefined)[] = [];
  const onOpen = ({ name, attributes }: sax.Tag): void => {
    root ||= name;
    if (!['graphml', 'gexf'].includes(root))
      throw new DataFileError(`The root element must be <graphml> or <gexf>, not <${root}>.`);
    const { id, label, source, target, directed, type, key } = attributes;
    if (
      name === 'key' &&
      attributes['for'] === 'node' &&
      /^(?:label|name)$/.test(attributes['attr.name'] ?? '')
    )
      labelKey = id ?? '';
    if (name === 'graph')
      isDirected = (attributes['edgedefault'] ?? attributes['defaultedgetype']) === 'directed';
    if (name === 'hyperedge')
      throw new DataFileError("Hyperedges aren't supported. Each edge must have two endpoints.");
    labelled = name === 'data' && key === labelKey ? latest : undefined;
    if (name === 'node') {
      latest = nameIn(id, `the node ID on line ${xml.line + 1}`);
      graph.node(latest);
      if (label !== undefined) labels.set(latest, label);
    } else if (name === 'edge') {
      latest = undefined;
      const own = directed ?? type;
      const [from = '', to = ''] = [source, target].map((end) =>
        nameIn(end, `an endpoint of the edge on line ${xml.line + 1}`),
      );
      graph.edge(
        from,
        to,
        options.directed ?? (own === undefined ? isDirected : own === 'true' || own === 'directed'),
      );
    }
  };
  Object.assign(xml, {
    onopentag: onOpen,
    ontext: (content: string) => {
      if (labelled !== undefined) labels.set(labelled, content.trim());
      labelled = undefined;
    },
    onerror: ({ message }: Error) => {
      throw new DataFileError(`Invalid XML on line ${xml.line + 1}: ${message.split('\n')[0]}`);
    },
  });
  xml.write(text.trimStart()).close();
  return graph.finish(labels);
}
