/**
 * Reads Graphviz DOT (graphviz.org/doc/info/lang.html) one token at a time. Parsers that build a syntax tree use
 * kilobytes of memory per edge, so they couldn't handle the large graphs that we support in other formats.
 */
import {
  FILE_EDGES_MAX,
  GraphBuilder,
  tooManyEdges,
  type GraphOptions,
  type NamedGraph,
} from './named-graph.ts';
import { DataFileError } from '../tables/readings.ts';

const SUBGRAPHS_DEEP_MAX = 100;

const SPACE = /\s+|\/\/.*|#.*|\/\*[^]*?\*\//y;
const SYMBOL = /--|->|[{}[\]=;,:+]/y;
const WORD = /[a-z_\u0080-\uffff][\w\u0080-\uffff]*|-?(?:\.\d+|\d+(?:\.\d*)?)/iy;
const KEYWORD = /^(?:strict|graph|digraph|subgraph|node|edge)$/i;

/** Matches a plain node list such as `{a b c}`, after its `{`. Its nodes are numbered as their edges are added. */
const PLAIN_LIST = /(?:"[^"\\]*"|-(?![->])|[^{}[\]=<>/#"-]){0,100000}\}/y;

class DotTokens {
  /** A symbol, a lowercase keyword, `name`, or `end`. */
  kind = '';
  #text = '';
  readonly #source: string;
  #start = 0;
  #end = 0;

  constructor(source: string) {
    this.#source = source;
    this.#advance();
  }

  /** Whether the current token is an opening brace that's followed only by names. */
  get beginsPlainList(): boolean {
    if (this.kind !== '{') return false;
    PLAIN_LIST.lastIndex = this.#end;
    return PLAIN_LIST.test(this.#source);
  }

  is(...kinds: readonly string[]): boolean {
    return kinds.includes(this.kind);
  }

  skip(...kinds: readonly string[]): boolean {
    if (!kinds.includes(this.kind)) return false;
    this.#advance();
    return true;
  }

  expect(kind: string): void {
    if (!this.skip(kind)) throw this.error(kind === 'name' ? 'a name' : kind);
  }

  /** Reads a name. Quoted names can be concatenated with `+`. */
  name(): string {
    let name = '';
    do {
      name += this.#text;
      this.expect('name');
    } while (this.skip('+'));
    return name;
  }

  error(expected: string): DataFileError {
    const line = this.#source.slice(0, this.#start).split('\n').length;
    const [found = 'the end of the file'] =
      /.{1,20}/.exec(this.#source.slice(this.#start, this.#start + 20)) ?? [];
    return new DataFileError(`Invalid DOT on line ${line}: expected ${expected}, but got ${found}`);
  }

  #advance(): void {
    while (this.#match(SPACE));
    this.#start = this.#end;
    if (this.#end === this.#source.length) {
      this.kind = 'end';
    } else if (this.#match(SYMBOL)) {
      this.kind = this.#text;
    } else if (this.#match(WORD)) {
      this.kind = KEYWORD.test(this.#text) ? this.#text.toLowerCase() : 'name';
    } else if (this.#matchQuoted() || this.#matchHtml()) {
      this.kind = 'name';
      this.#text = this.#text
        .slice(1, -1)
        .replaceAll(/\\\r?\n/g, '')
        .replaceAll('\\"', '"');
    } else {
      throw this.error('a name or a symbol');
    }
  }

  #match(pattern: RegExp): boolean {
    pattern.lastIndex = this.#end;
    return pattern.test(this.#source) && this.#takeUntil(pattern.lastIndex);
  }

  /** Scans by hand, because a regular expression would overflow the stack on millions of escapes. */
  #matchQuoted(): boolean {
    if (this.#source[this.#end] !== '"') return false;
    for (let at = this.#end + 1; at < this.#source.length; at++) {
      if (this.#source[at] === '"') return this.#takeUntil(at + 1);
      if (this.#source[at] === '\\') at += 1;
    }
    return false;
  }

  /** Matches an HTML string, in which angle brackets can nest. */
  #matchHtml(): boolean {
    if (this.#source[this.#end] !== '<') return false;
    for (let [at, depth] = [this.#end, 0]; at < this.#source.length; at++) {
      depth += Number(this.#source[at] === '<') - Number(this.#source[at] === '>');
      if (depth === 0) return this.#takeUntil(at + 1);
    }
    return false;
  }

  #takeUntil(end: number): true {
    this.#text = this.#source.slice(this.#end, end);
    this.#end = end;
    return true;
  }
}

/** The state shared by the statements in one graph or subgraph. */
interface Scope {
  /** The default `dir` attribute for edges. */
  direction: string | undefined;
  readonly parent: Scope | undefined;
  readonly depth: number;
  /** Subgraphs by name. Reusing a name adds to the existing subgraph. */
  readonly subgraphs: Map<string, Scope>;
  /** The nodes mentioned in a subgraph. We track them because a subgraph can be an edge endpoint. */
  readonly nodes: Set<string> | undefined;
}

class DotReader {
  readonly #tokens: DotTokens;
  readonly #options: GraphOptions;
  readonly #graph = new GraphBuilder();
  #isDigraph = false;

  constructor(text: string, options: GraphOptions) {
    this.#tokens = new DotTokens(text);
    this.#options = options;
  }

  read(): NamedGraph {
    const tokens = this.#tokens;
    tokens.skip('strict');
    this.#isDigraph = tokens.skip('digraph');
    if (!this.#isDigraph) tokens.expect('graph');
    if (tokens.is('name')) tokens.name();
    this.#body({
      direction: undefined,
      parent: undefined,
      depth: 0,
      subgraphs: new Map(),
      nodes: undefined,
    });
    if (!tokens.is('end')) throw tokens.error('the end of the file (only one graph is allowed)');
    return this.#graph.finish();
  }

  #body(scope: Scope): void {
    const tokens = this.#tokens;
    if (scope.depth > SUBGRAPHS_DEEP_MAX)
      throw new DataFileError(`Subgraphs are nested more than ${SUBGRAPHS_DEEP_MAX} levels deep.`);
    tokens.expect('{');
    while (!tokens.skip('}')) if (!tokens.skip(';', ',')) this.#statement(scope);
  }

  #statement(scope: Scope): void {
    const tokens = this.#tokens;
    if (tokens.skip('graph', 'node')) return void this.#direction();
    if (tokens.skip('edge')) return void (scope.direction = this.#direction() ?? scope.direction);
    const ends = [this.#end(scope)];
    if (tokens.skip('=')) return void tokens.name();
    while (tokens.skip(this.#isDigraph ? '->' : '--'))
      if (ends.push(this.#end(scope)) > FILE_EDGES_MAX + 1) throw tooManyEdges();
    if (tokens.is('--', '->'))
      throw tokens.error(this.#isDigraph ? '-> in a digraph' : '-- in a graph');
    const own = this.#direction();
    const direction = this.#isDigraph ? (own ?? directionIn(scope)) || 'forward' : 'none';
    const isDirected = this.#options.directed ?? (direction === 'forward' || direction === 'back');
    if (direction === 'back') ends.reverse();
    for (const [i, nodes] of ends.entries())
      for (const from of nodes)
        for (const to of ends[i + 1] ?? []) this.#graph.edge(from, to, isDirected);
    for (const node of ends.flat()) {
      this.#graph.node(node);
      scope.nodes?.add(node);
    }
  }

  /** Reads the nodes at one end of an edge, or the nodes in a statement that has no edges. */
  #end(scope: Scope): readonly string[] {
    const tokens = this.#tokens;
    const nodes = new Set<string>();
    if (tokens.beginsPlainList) {
      tokens.expect('{');
      while (!tokens.skip('}')) if (!tokens.skip(';', ',')) nodes.add(this.#node());
    } else if (tokens.skip('subgraph') || tokens.is('{')) {
      return this.#subgraph(scope);
    } else {
      do nodes.add(this.#node());
      while (tokens.skip(',') && tokens.is('name'));
    }
    return [...nodes];
  }

  #subgraph(parent: Scope): readonly string[] {
    const name = this.#tokens.is('name') ? this.#tokens.name() : undefined;
    const scope = (name === undefined ? undefined : parent.subgraphs.get(name)) ?? {
      direction: undefined,
      parent,
      depth: parent.depth + 1,
      subgraphs: new Map(),
      nodes: new Set(),
    };
    if (name !== undefined) parent.subgraphs.set(name, scope);
    this.#body(scope);
    return [...(scope.nodes ?? [])];
  }

  /** Reads a node name and discards its port. */
  #node(): string {
    const name = this.#tokens.name();
    while (this.#tokens.skip(':')) this.#tokens.name();
    return name;
  }

  /** Reads attribute lists and returns `dir`, the only attribute that we use. */
  #direction(): string | undefined {
    const tokens = this.#tokens;
    let direction: string | undefined;
    while (tokens.skip('[')) {
      while (!tokens.skip(']')) {
        const key = tokens.name();
        const value = tokens.skip('=') ? tokens.name() : 'true';
        if (key === 'dir') direction = value;
        tokens.skip(';', ',');
      }
    }
    return direction;
  }
}

function directionIn(scope: Scope | undefined): string | undefined {
  return scope === undefined ? undefined : (scope.direction ?? directionIn(scope.parent));
}

/** Whether the text starts like a DOT graph, ignoring any leading comments. */
export function beginsAsDot(text: string): boolean {
  try {
    const tokens = new DotTokens(text);
    tokens.skip('strict');
    if (!tokens.skip('graph', 'digraph')) return false;
    tokens.skip('name');
    return tokens.is('{');
  } catch (error) {
    if (error instanceof DataFileError) return false;
    throw error;
  }
}

export function readDot(text: string, options: GraphOptions): NamedGraph {
  return new DotReader(text, options).read();
}
