import { expect } from 'chai';
import type { NamedGraph } from '../../../../pkg/config/graphs/named-graph.ts';
import { graphIn } from '../../../../pkg/config/graphs/read-graph.ts';
import { expectMentions } from '../../../support/facts.ts';

const read = (lines: string, options = {}) =>
  graphIn(lines.replaceAll('|', '\n'), 'graph.txt', options);
const sizeOf = ({ names, edges }: NamedGraph) => [names.length, edges.length];

describe("Gephi's edge list", () => {
  it('takes the direction of each edge from its Type, unless the user says otherwise', () => {
    const lines = 'Source,Target,Type,Id|a,b,Directed,0|c,b,Undirected,1';
    const waysOf = (options = {}) => read(lines, options).edges.map(({ both }) => both);
    expect([waysOf(), waysOf({ directed: false })]).to.deep.equal([
      [false, true],
      [true, true],
    ]);
  });
});

describe("a file's arrows", () => {
  for (const [lines, ways] of [
    ['a -> b|b -> c|c <-> a', [false, false, true]],
    ['a->b|b->c', [false, false]],
    ['a -> b, c|b -> c', [false, false, false]],
    ['# Directed graph: web.txt|1\t2|2\t3', [false, false]],
    ['% asym unweighted|1 2|2 3', [false, false]],
    ['# Undirected graph: roads.txt|1\t2|2\t3', [true, true]],
    ['a -- b|b -- c', [true, true]],
    ['a b|b c', [true, true]],
    ['source,target,speed|a,b,1G|b,c,up to >10G', [true, true]],
  ] as const)
    it(`decide which edges are two-way in ${JSON.stringify(lines)}, unless the user says otherwise`, () => {
      const [own, chosen] = [{}, { directed: false }].map((options) =>
        read(lines, options).edges.map(({ both }) => both),
      );
      expect(own).to.deep.equal(ways);
      expect(chosen).to.not.include(false);
    });

  it('are refused if they form a chain', () => {
    expect(() => read('a -> b -> c|c -> a', {})).to.throw('more than one arrow');
  });
});

const rowsOf = (n: number, diagonal: string, missing: string): string[][] =>
  Array.from({ length: n }, (_, i) =>
    Array.from({ length: n }, (__, j) =>
      i === j ? diagonal : [1, n - 1].includes(Math.abs(i - j)) ? `${2 + i + j}` : missing,
    ),
  );

const textOf = (rows: readonly string[][]) => rows.map((row) => row.join()).join('|');

describe('a matrix with inf for "no edge"', () => {
  const shapes = [5, 8, 30].flatMap((n) =>
    ['inf', 'Inf', 'Infinity'].flatMap((missing) =>
      ['0', missing].map((diagonal) => rowsOf(n, diagonal, missing)),
    ),
  );

  it('keeps its nodes', () => {
    for (const rows of shapes)
      expect(sizeOf(read(textOf(rows))), textOf(rows)).to.deep.equal([rows.length, rows.length]);
  });

  it("isn't read as an edge list if it's damaged", () => {
    for (const rows of shapes)
      for (const damaged of [
        rows.slice(0, -1),
        rows.slice(0, -3),
        rows.with(2, rows[2]!.slice(0, -1)),
        rows.with(2, rows[2]!.with(3, 'oops')),
      ])
        expect(() => read(textOf(damaged)), textOf(damaged)).to.throw();
  });

  it("isn't seen in an edge list with a node named infra", () => {
    expect(sizeOf(read('infra,web|infra,db|web,db'))).to.deep.equal([3, 3]);
  });
});

describe('an ambiguous edge list', () => {
  for (const [what, lines, size, advice] of [
    ['a weighted ring', '0,1,4|1,2,7|2,3,5|3,4,9|4,5,2|5,0,6', [6, 6], 'endpoints'],
    ['a weighted star', 'sensor,gateway,ms|1,0,35|2,0,48|3,0,22|4,0,61', [5, 4], 'endpoints'],
    ['a labeled star', 'kitchen hub wifi|garage hub zigbee|attic hub wifi', [4, 3], 'endpoints'],
    [
      'a path graph whose weights could be node IDs',
      '1,2,4|2,3,5|3,4,1|4,5,2',
      [5, 4],
      'adjacency',
    ],
    ['two weighted edges', '1 2 1|1 3 2', [3, 2], 'edge-index'],
    ['two separate rings', '0,1,4|1,2,4|2,0,9|3,4,9|4,5,9|5,3,9', [6, 6], 'endpoints'],
    [
      'a weighted first edge that shares no node with the other edges',
      'A B 2.5|C D 4.6|D E 2.3',
      [5, 3],
      'header',
    ],
    ["pandas' numbered header", '0,1,2|2,1,5|3,1,3|4,1,9|5,1,5', [6, 5], 'header'],
    [
      'row numbers before a weighted ring',
      'No.,V1,V2,V3|1,0,1,8|2,1,2,8|3,2,3,8|4,3,4,8|5,4,5,1|6,5,0,8',
      [7, 6],
      'endpoints: [2, 3]',
    ],
    [
      "pandas' export of a star",
      ',sensor,gateway,ms|0,1,0,7|1,2,0,8|2,3,0,5|3,4,0,5|4,5,0,8',
      [6, 5],
      'endpoints',
    ],
  ] as const) {
    it(`is accepted with a warning for ${what}`, () => {
      const graph = read(lines);
      expect(sizeOf(graph)).to.deep.equal(size);
      expectMentions(graph.warnings.join(' '), advice);
    });
  }

  for (const [what, lines, size] of [
    ['a first edge that resembles a header', '0 1 2.0|0 2 1.4|1 2 3.5|1 3 4.7', [4, 4]],
    [
      'a star whose names have spaces',
      'Main Office East,HQ|Office West Wing,HQ|Data Center One,HQ',
      [4, 3],
    ],
    ['separate edges whose names have spaces', 'Room 1,Room 2|Room 3,Room 4', [4, 2]],
    ['letters that differ only in case', 'a,A|A,b|b,a', [3, 3]],
    ['named endpoints beside a column of names', 'kind,target,source|fiber,a,b|radio,b,c', [3, 2]],
    ['a header above weights', 'a,b,weight|x,y,4|y,z,7|z,x,0', [3, 3]],
    ['weights that are all 1', 'source,target,weight|x,y,1|y,z,1', [3, 2]],
    ['a ring with a leading node count', '4|0 1|1 2|2 3|3 0', [4, 4]],
  ] as const) {
    it(`gets no warning for ${what}`, () => {
      expect(sizeOf(read(lines))).to.deep.equal(size);
      expect(read(lines).warnings).to.deep.equal([]);
    });
  }

  for (const [what, lines, advice, answer, size] of [
    [
      'names with commas',
      'Porto,+P1 Vigo,+S2 2|Vigo,+S2 Lyon,+F3 9|Lyon,+F3 Porto,+P1 1',
      'delimiter: space',
      { delimiter: 'space' },
      [3, 3],
    ],
    [
      'neighbor lists with a self-loop',
      'a, b, c|b, d|c, d, e, a|d, e|e, a, e',
      'format: adjacency',
      { format: 'adjacency' },
      [5, 7],
    ],
    [
      'row numbers, no header, and a missing weight',
      '0,3,6,|1,6,4,9|2,4,5,|3,5,3,8|4,3,7,|5,7,6,2|6,4,7,',
      'If not, set endpoints',
      { endpoints: [2, 3] },
      [5, 7],
    ],
    [
      'a leading edge count',
      '6|0 1 5|0 2 3|0 3 8|1 2 4|1 3 7|2 3 9',
      'header: true',
      { header: true },
      [4, 6],
    ],
    ['comments like those of LGL', '# 0|1 5|2 7|# 1|2 8', 'LGL', { format: 'edges' }, [5, 3]],
    [
      'later columns of names',
      'carrier,kind,a_end,z_end,km|AA,fiber,JFK,LAX,12|AA,radio,LAX,SFO,13|UA,fiber,SFO,JFK,14',
      'carrier, kind, a_end, z_end, km',
      { endpoints: ['a_end', 'z_end'] },
      [3, 3],
    ],
    [
      'flights',
      'flight,airline,origin_code,arrival|1,AA,JFK,LAX|2,AA,LAX,SFO|3,UA,SFO,JFK',
      'endpoints',
      { endpoints: ['origin_code', 'arrival'] },
      [3, 3],
    ],
    [
      'two spellings of a name',
      'source,target|Lima,Quito|QUITO,Cusco|Cusco,Lima',
      '"Quito" and "QUITO"',
      { caseSensitive: true },
      [4, 3],
    ],
    [
      'a column of 0 and 1',
      'from,to,connected|a,b,1|a,c,0|b,c,1',
      'Column connected',
      { format: 'titled-edges' },
      [3, 3],
    ],
  ] as const) {
    it(`is read only after the user has chosen, for ${what}`, () => {
      expect(() => read(lines)).to.throw(advice);
      expect(sizeOf(read(lines, answer))).to.deep.equal(size);
    });
  }

  for (const lines of [
    'e1,a,b|e2,a,c|e3,b,d|e4,c,d',
    '0,0,1|1,0,2|2,1,2|3,2,3|4,1,3',
    '901,1,2|907,2,3|911,3,1|915,3,4',
  ]) {
    it(`is rejected when the first two columns don't look like endpoints, as in "${lines}"`, () => {
      expect(() => read(lines)).to.throw('such as {file: ..., endpoints: [2, 3]}');
      expect(read(lines, { endpoints: [2, 3] }).warnings).to.deep.equal([]);
    });
  }
});
