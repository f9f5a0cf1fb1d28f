/** Tests reading graph files in the formats that people, tools, and network data sets commonly use. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { nodeIds } from '../../../../pkg/experiment/schema/nodes.ts';
import { run } from '../../../../pkg/lab/index.ts';
import { expandSweep } from '../../../../pkg/lab/sweep/expand.ts';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../../pkg/config/load.ts';
import { expectIssues, type Issue } from '../../../support/experiments/config.ts';
import { temporaryFolders } from '../../../support/temporary.ts';
import type { ExperimentConfig } from '../../../../pkg/experiment/experiment.ts';

describe('the graph file loader', () => {
  const folder = temporaryFolders();

  function load(
    table: string | Buffer,
    { topology = 'edges.csv', nodes = '' } = {},
  ): ExperimentConfig<'gossip'> {
    const file = join(folder(), 'x.yaml');
    writeFileSync(join(file, '..', 'edges.csv'), table);
    const text = `experiment: gossip\nengine: sim\n${nodes}gossip:\n  mode: push\n  topology: ${topology}\n`;
    const config = loadConfig({ file, text });
    if (config.experiment !== 'gossip') throw new Error('it is gossip');
    return config;
  }

  it('treats both Unicode forms of an accent as the same node', () => {
    expect(load('Bogot\u00e1,Lima\nLima,Quito\nQuito,Bogota\u0301\n').nodes).to.include({
      count: 3,
    });
  });

  it('treats 100000 and 1e+05 as the same node, because R writes both', () => {
    const { nodes } = load('"from","to"\n99999,100000\n1e+05,100001\n100001,99999\n');
    expect(nodes).to.include({ count: 3 });
  });

  for (const [tool, table] of [
    ['R', '"","V1","V2","V3"\n"1",1,2,5\n"2",2,3,6\n"3",3,4,7\n'],
    ['pandas', ',0,1,2\n0,0,1,5\n1,1,2,6\n2,2,3,7\n'],
  ] as const) {
    it(`requires the "endpoints" option for a square table with default row and column names from ${tool}`, () => {
      expect(() => load(table)).to.throw('endpoints: [2, 3]');
      const { nodes } = load(table, { topology: '{file: edges.csv, endpoints: [2, 3]}' });
      expect(nodes).to.include({ count: 4 });
    });
  }

  const TABLES: readonly (readonly [name: string, table: string | Buffer])[] = [
    ['an edge list with node IDs', 'n1,n2\nn2,n3\nn3,n4\n'],
    ['an edge list with a header row', 'source,target\nn1,n2\nn2,n3\nn3,n4'],
    ['an edge list numbered from 1', '1,2\n2,3\n3,4\n'],
    ['an edge list numbered from 0', '0 1\n1 2\n2 3\n'],
    ['a SNAP-style edge list with header comments', '# Nodes: 4 Edges: 3\r\n# FromNodeId\tToNodeId\r\n0\t1\r\n1\t2\r\n2\t3\r\n'],
    ['a weighted edge list with quoted cells', '"from";"to";"km"\n"1";"2";"0,5"\n"2";"3";"1"\n"3";"4";"2"'],
    ['an edge list with node names', 'a,b\nb,c\nc,d\n'],
    ['an edge list with a header row and node names', 'Station A,Station B\nPrague,Brno\nBrno,Ostrava\nOstrava,Opava\n'],
    ['edges written as arrows', 'n1 <-> n2\n\nn2 -- n3\nn3 <> n4'],
    ['node names that contain spaces', 'New York,New Haven\nNew Haven,"Boston, MA"\n"Boston, MA",Salem\n'],
    ['a NetworkX edge list', "0 1 {'weight': 1, 'km': 2}\n1 2 {}\n2 3 {}\n"],
    ['a NumPy edge list', '1.0e+00 2.0e+00\n2.0 3.0\n3.0e+00 4.0e+00\n'],
    ['a pandas edge list with an index column', ',source,target\n0,a,b\n1,b,c\n2,c,d\n'],
    ['a Matrix Market file', '%%MatrixMarket matrix coordinate pattern symmetric\n4 4 3\n1 2\n2 3\n3 4\n'],
    ['a UTF-16 file from Windows', Buffer.from('\ufeff1\t2\r\n2\t3\r\n3\t4\r\n', 'utf16le')],
    ['a gzipped file', gzipSync('1 2\n2 3\n3 4\n')],
    ['source and target columns in any position', 'sep=,\nId,Target,Weight,Source\n1,b,5,a\n2,c,5,b\n3,d,5,c\n'],
    ['nonconsecutive node numbers', '4001,4017,0.8\n4017,4030,1.3\n4030,4045,1.2\n'],
    ['an edge list with duplicate edges and a self-loop', '1 2\n2 1\n2 3\n3 2\n3 4\n4 4\n'],
    ['an edge list that starts with the node count', '4\n0 1\n1 2\n2 3\n'],
    ['edges between coordinate pairs', '(0, 0) (1, 0) {}\n(1, 0) (1, 1) {}\n(1, 1) (0, 1) {}\n'],
    ['an adjacency matrix', '0,1,0,0\n1,0,1,0\n0,1,0,1\n0,0,1,0\n'],
    ['an adjacency matrix with row and column names', ',a,b,c,d\na,0,2.5,,\nb,2.5,0,1,\nc,,1,0,1\nd,,,1,0\n'],
    ['an adjacency matrix from R', '"","V1","V2","V3","V4"\n"1",0,1,0,0\n"2",1,0,1,0\n"3",0,1,0,1\n"4",0,0,1,0\n'],
    ['an adjacency matrix that starts with its size', '4\n0 1 0 0\n1 0 1 0\n0 1 0 1\n0 0 1 0\n'],
    ['an adjacency matrix with a numeric header row', '1,2,3,4\n0,1,0,0\n1,0,1,0\n0,1,0,1\n0,0,1,0\n'],
    ['endpoint columns named u and v', 'edge_id,u,v,length\n0,10,11,5.5\n1,11,12,3.2\n2,12,13,1.1\n'],
    ['bracketed adjacency lists after a colon', '0: [1]\n1: [0, 2]\n2: [1, 3]\n3: [2]\n'],
    ['a Python list of tuples', '[(0, 1), (1, 2), (2, 3)]'],
    ['a DOT file that reopens a named subgraph', 'digraph // x\n"g[1]"\n{ subgraph s { edge [dir=none] a -> b } subgraph s { b -> c } subgraph t { d } c -> subgraph t {} [dir=none] }'],
    ['a DOT digraph with dir=none as undirected', '/* x */ digraph { edge [dir=none]; a -> b -> c -> d }'],
    ['adjacency lists', '1 2\n2 1 3\n3 2 4\n4 3\n'],
    ['comma-separated adjacency lists after a colon', 'a: b\nb: a, c\nc: b, d\nd: c\n'],
    ['a Matrix Market file with its size in a comment', '%%MatrixMarket matrix coordinate pattern symmetric\n%4 4 3\n1 2\n2 3\n3 4\n'],
    ['a JSON array of pairs', '[[0, 1], [1, 2], [2, 3]]'],
    ['node-link JSON', JSON.stringify({ nodes: 'abcd'.split('').map((name) => ({ name })), links: [0, 1, 2].map((i) => ({ source: i, target: i + 1 })) })],
    ['a GML file', `Creator "x"\ngraph\n[ ${[1, 2, 3, 4].map((i) => `node [ id ${i} label "v [${i}]" graphics [ id 9 ] ]`).join(' ')} ${[1, 2, 3].map((i) => `edge [ source ${i} target ${i + 1} ]`).join('\n')} ]`],
    ['a GraphML file', '<?xml version="1.0"?><graphml><graph edgedefault="undirected"><edge source="a" target="b"/><edge source="b" target="c"/><edge source="c" target="d"/></graph></graphml>'],
    ['a DOT file', '// a path\ngraph G {\n node [shape=box]; a -- b -- "c c"; subgraph s { "c c" -- {d} } }'],
    ['a DOT file with ports, HTML labels, and concatenated names', 'strict GRAPH "g" { size="1,1"\n# a line\n a:n -- b:p:s [label=<<b>x</b>>, bold]; b -- subgraph t { "c" + "c" }; cc -- d }'],
    ['a Pajek file', '*Vertices 4\n1 "a a"\n2 "b"\n3 "c"\n4 "d"\n*Edges\n1 2 1\n2 3 1\n3 4 1\n'],
    ['a Pajek matrix whose rows wrap', '*Vertices 4\n1 "a, a"\n2 "b"\n3 "c"\n4 "d"\n*Matrix :1 "x"\n0 1 0 0\n1 0\n2.5 0\n0 2.5 0 1\n0 0 1 0\n'],
    ["the output of R's write.table", '"V1" "V2"\n"1" 1 2\n"2" 2 3\n"3" 3 4\n'],
    ['a filtered R data frame with gaps in its row numbers', '"from" "to" "km"\n"1" "a" "b" 14\n"3" "b" "c" 6\n"4" "c" "d" 4\n'],
    ["an edge list with R's default column names", '"V1","V2"\n"Oslo","Venice"\n"Venice","Rome"\n"Rome","Bern"\n'],
    ["an edge list with pandas' default column names", '0,1\nOslo,Bern\nBern,Rome\nRome,Nice\n'],
    ['an edge list with an unnamed weight column', 'from to\na b 0.5\nb c 2\nc d 1\n'],
    ['an edge list with a node named NA', 'EU,NA\nNA,AS\nAS,AF\n'],
    ['a DIMACS file', 'c a path\np edge 4 3\ne 1 2\ne 2 3\ne 3 4\n'],
  ]; // prettier-ignore
  for (const [name, table] of TABLES) {
    it(`reads ${name}`, () => {
      const { gossip, nodes } = load(table);
      const ids = nodeIds({ nodes });
      expect(gossip?.topology).to.deep.equal([0, 1, 2].map((i) => `${ids[i]} <> ${ids[i + 1]}`));
      expect(ids).to.have.length(4);
    });
  }

  it('connects row nodes to column nodes in a two-mode (bipartite) Pajek matrix', () => {
    const { gossip } = load('*Vertices 5 2\n*Matrix\n1 0 1\n0 1 1\n');
    expect(gossip?.topology).to.deep.equal(['n1 <> n3', 'n1 <> n5', 'n2 <> n4', 'n2 <> n5']);
  });

  it('takes the source and target from the columns listed in the "endpoints" option, in that order', () => {
    const topology = '{file: edges.csv, endpoints: [b, a], directed: true}';
    expect(load('id,a,b\n1,1,2\n2,2,3\n', { topology }).gossip?.topology).to.deep.equal([
      'n2 > n1',
      'n3 > n2',
    ]);
  });

  it('reads a very long edge chain in a DOT file', () => {
    const names = Array.from({ length: 900 }, (_, i) => i);
    const { gossip } = load(`graph { ${[...names, ...names].join(' -- ')} }`);
    expect(gossip?.topology).to.have.length(900);
  });

  it('reads one-way edges with "directed: true", and keeps a nodes.count that exceeds the graph\'s size', () => {
    const options = {
      topology: '{file: edges.csv, directed: true}',
      nodes: 'nodes: {count: 5}\n',
    };
    const { gossip, nodes } = load('1,2\n2,3', options);
    expect(gossip?.topology).to.deep.equal(['n1 > n2', 'n2 > n3']);
    expect(nodes).to.include({ count: 5 });
  });

  const REFUSED: readonly (readonly [string, string, Issue])[] = [
    [
      'a directed edge in an undirected DOT graph',
      'graph {\n a -> b }',
      ['5: gossip.topology = "edges.csv"', 2, '--'],
    ],
    [
      "a DOT file that's nested too deeply",
      `graph ${'{'.repeat(5000)}`,
      ['5: gossip.topology = "edges.csv"', 100],
    ],
    [
      'an incidence matrix',
      '1,0,0,1,0\n-1,1,0,0,1\n0,-1,1,0,0\n0,0,-1,-1,-1\n',
      ['5: gossip.topology = "edges.csv"', 4, 5, 'Incidence'],
    ],
    [
      'a 3-by-3 weight matrix without an explicit format',
      '0.5,0.5,0\n0.25,0.5,0.25\n0,0.5,0.5\n',
      ['5: gossip.topology = "edges.csv"', 'format: matrix'],
    ],
    [
      'an asymmetric matrix of fractions without an explicit direction',
      '0,2/5,3/5,0\n0,0,3/4,1/4\n1/2,0,0,1/2\n0,1/3,2/3,0\n',
      ['5: gossip.topology = "edges.csv"', 'directed: true', 'reversed: true'],
    ],
    ['an edge with a missing endpoint', '1,2\n3\n', ['5: gossip.topology = "edges.csv"', 2, '3']],
    [
      'a file with 25,000 invalid lines, and reports only one error @slow',
      `1,2\n${'3\n'.repeat(25_000)}`.replace('1,2\n', '1,2\n'.repeat(200)),
      ['5: gossip.topology = "edges.csv"', 24_997],
    ],
    [
      'a first line that could be either the graph size or an edge',
      '3 2\n1 2\n1 3\n',
      ['5: gossip.topology = "edges.csv"', 'format: sized-edges'],
    ],
    [
      'a first line that could be either a header row or an edge',
      'Person,Friend\nann,bob\n',
      ['5: gossip.topology = "edges.csv"', 'header: true'],
    ],
    [
      'cells that could be either neighbors or weights',
      '1 2 5\n2 3\n',
      ['5: gossip.topology = "edges.csv"', 'format: adjacency'],
    ],
    [
      'an asymmetric matrix unless "directed: true" is set',
      '0 1 0\n0 0 1\n1 0 0\n',
      ['5: gossip.topology = "edges.csv"', 'directed: true'],
    ],
    [
      'a truncated Matrix Market file',
      '%%MatrixMarket matrix coordinate pattern general\n4 4 5\n2 1\n',
      ['5: gossip.topology = "edges.csv"', 'declares 5'],
    ],
    [
      'truncated XML',
      '<graphml><graph><edge source="a" target="b"/>',
      ['5: gossip.topology = "edges.csv"', 'Invalid XML'],
    ],
    ...(
      [
        [
          'a first line that looks like a header row when the "header" option isn\'t set',
          'site peer\na b\nb c\n',
          'header: true',
        ],
        [
          'a row of sources and a row of targets unless "format: edge-index" is set',
          '0 1 1 2\n3 2 4 0\n',
          'format: edge-index',
        ],
        [
          'JSON arrays of sources and targets unless "format: edge-index" is set',
          '[[0, 1, 1, 2], [3, 2, 4, 0]]',
          'format: edge-index',
        ],
        [
          'a first column that could hold edge IDs',
          'branch,fbus,tbus\n1,1,2\n2,1,5\n3,2,3\n4,2,4\n',
          'endpoints: [2, 3]',
        ],
        [
          'columns named "start" and "end" that could be times rather than endpoints',
          'a,b,start,end\nx,y,1,5\ny,z,2,6\n',
          'a, b, start, end',
        ],
        [
          'unquoted names with spaces in a NetworkX edge list',
          'New York Boston {}\nBoston Salem {}\n',
          'New York Boston',
        ],
        [
          'unquoted names with spaces in a plain edge list',
          'Salem Boston\nBoston New York\nBoston Reno\n',
          'quotes',
        ],
        ['a multiline adjacency list', '0 2\n1 {}\n2 {}\n1 1\n2 {}\n2 0\n', 'two nodes'],
        ["R's NA as an endpoint", '"from","to"\n"a","b"\n"d",NA\n', 'two nodes'],
        ['a Pajek matrix with too few entries', '*Vertices 2\n*Matrix\n0 1\n1\n', '3 entries'],
      ] as const
    ).map(([what, text, fact]): [string, string, Issue] => [
      what,
      text,
      ['5: gossip.topology = "edges.csv"', fact],
    ]),
    ['an empty file', '\n', ['5: gossip.topology = "edges.csv"', 'two columns']],
  ];
  for (const [what, table, issue] of REFUSED) {
    it(`rejects ${what}`, () => {
      expectIssues(() => load(table), [issue]);
    });
  }

  it('reports a single error when nodes.count is too small for the graph', () => {
    expectIssues(
      () => load('1,2\n2,9', { nodes: 'nodes: {count: 2}\n' }),
      [['6: gossip.topology = "edges.csv"', 3, 2]],
    );
  });

  it('reports how many nodes, edges, and components it read', () => {
    expect(load('cem dora\ndora eli\nann bob\n').fromFiles?.notes).to.deep.equal([
      'edges.csv: 5 nodes, 3 edges, 2 components',
    ]);
  });

  function inFolder(files: Record<string, string>): string {
    const base = folder();
    for (const [name, text] of Object.entries(files)) writeFileSync(join(base, name), text);
    return base;
  }

  it('matches input rows to nodes by name', async () => {
    const baseFolder = inFolder({
      'g.csv': 'from,to\nOslo,Bergen\nKiel,Köln\n',
      'in.csv': 'city,temp\nBergen,2\nKöln,20\nKiel,24\nOslo,4\n',
    });
    const experiment: object = {
      experiment: 'gossip',
      nodes: { inputs: 'in.csv' },
      averaging: { topology: 'g.csv' },
    };
    const { config } = await run(JSON.parse(JSON.stringify(experiment)), {
      engine: 'sim',
      seed: 1,
      baseFolder,
    });
    expect(config.nodes).to.deep.include({
      ids: ['Bergen', 'Koln', 'Kiel', 'Oslo'],
      inputs: [2, 20, 24, 4],
    });
    expect(config).to.have.deep.nested.property('averaging.topology', [
      'Oslo <> Bergen',
      'Kiel <> Koln',
    ]);
  });

  it('matches input rows to numbered nodes by the ID column, not the row number', () => {
    const file = join(
      inFolder({ 'g.txt': '1 2\n2 3\n', 'in.csv': '"","id","v"\n"1",3,33\n"2",2,22\n"3",1,11\n' }),
      'x.yaml',
    );
    const text =
      'experiment: gossip\nnodes: {inputs: {file: in.csv, column: v}}\naveraging: {topology: g.txt}';
    expect(loadConfig({ file, text }).nodes).to.deep.include({
      ids: ['n3', 'n2', 'n1'],
      inputs: [33, 22, 11],
    });
  });

  it('reads every graph file in a sweep', () => {
    const file = join(inFolder({ 'a.txt': 'x y\ny z\n', 'b.txt': '1 2\n' }), 'x.yaml');
    const text =
      'experiment: gossip\nengine: sim\ngossip: {mode: push, messages: {from: [n2]}}\nsweep: {gossip.topology: [a.txt, b.txt]}';
    const { cells } = expandSweep(loadConfig({ file, text }));
    expect(cells.map(({ config }) => nodeIds(config))).to.deep.equal([
      ['x', 'y', 'z'],
      ['n1', 'n2'],
    ]);
    expect(cells[0]?.config).to.have.deep.nested.property('gossip.messages.from', ['y']);
  });

  it('rejects a gossip protocol that would have to respond backward over a one-way edge', () => {
    const text =
      'experiment: gossip\nnodes: {count: 2}\ngossip: {mode: pull, topology: ["n1 > n2"]}';
    expectIssues(
      () => loadConfig({ file: 'x.yaml', text }),
      [['3: gossip.mode = "pull"', 'n1 > n2']],
    );
  });

  const INPUTS: readonly (readonly [
    name: string,
    table: string,
    selection: string,
    expected: number[] | string,
  ])[] = [
    [
      'serial numbers as column names',
      ',70411,70502\n00:00,61,63\n00:05,60,62\n',
      ', row: 1',
      [61, 63],
    ],
    ['a row that is commented out', 'sensor,temp\ns1,21\n# s2,99\ns3,23\n', '', [21, 23]],
    ['currency amounts', 'shop,price\na,"$1,200.50"\nb,-$3\n', '', [1200.5, -3]],
    ['a year as a column name', 'city,2024\na,1\nb,2\n', '', [1, 2]],
    [
      "a last row for a person named Max, which isn't a summary row",
      'name,v\nAnna,1\n#2,2\nMax,7\n',
      '',
      [1, 2, 7],
    ],
    ['an unlabeled total row', 'name,v\na,1\nb,2\n,3\n', '', 'Line 4'],
    ['periods that could be thousands separators', 'n;p\na;1.500 €\nb;950 €\n', '', 'thousands'],
    ['all values on one line', '10.5,11.5,12.5\n', '', [10.5, 11.5, 12.5]],
    ['two summary rows', 'sensor,temp\ns1,21\ns2,22\nAverage,22\nStdev,0.8\n', '', 'Line 4'],
    ['two currencies', 'shop,price\na,$1\nb,2 €\n', '', 'single currency'],
  ];
  for (const [name, table, selection, expected] of INPUTS) {
    it(`${typeof expected === 'string' ? 'rejects' : 'reads'} an input file with ${name}`, () => {
      const file = join(inFolder({ 'in.csv': table }), 'x.yaml');
      const read = () =>
        loadConfig({
          file,
          text: `experiment: gossip\naveraging: {}\nnodes: {inputs: {file: in.csv${selection}}}`,
        });
      if (typeof expected === 'string') expect(read).to.throw(expected);
      else expect(read().nodes).to.deep.include({ inputs: expected });
    });
  }
});
