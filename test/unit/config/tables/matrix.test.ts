/** Tests reading matrices in the formats that R, MATLAB, pandas, and spreadsheets export. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { graphIn } from '../../../../pkg/config/graphs/read-graph.ts';
import { matrixIn, type MatrixUse } from '../../../../pkg/config/tables/matrix.ts';
import { expectRejected } from '../../../support/tables/rejected.ts';

function numbersIn(text: string, use: MatrixUse): number[][] {
  return matrixIn(text, use, {}).entries.map((row) => row.map(Number));
}

describe('matrixIn', () => {
  const numbers = [
    [0, 12.5, 80],
    [13, 0, 70.25],
    [81, 71, 0],
  ];
  const rows = (delimiter: string, label: (i: number) => string = () => ''): string =>
    numbers.map((row, i) => `${label(i)}${row.join(delimiter)}\n`).join('');

  for (const [source, text] of Object.entries({
    'typed by hand': rows(', '),
    "from R's write.csv": `"","V1","V2","V3"\n${rows(',', (i) => `"${i + 1}",`)}`,
    "from R's write.table": `"V1" "V2" "V3"\n${rows(' ', (i) => `"${i + 1}" `)}`,
    "from MATLAB's writetable": `W1,W2,W3\n${rows(',')}`,
    'written as a MATLAB literal': `[${rows(' ').trim().replaceAll('\n', ';\n')}]`,
    "from Octave's save": `# name: W\n# rows: 3\n# columns: 3\n${rows(' ', () => ' ')}\n\n`,
    'from NumPy, with a header': `# a,b,c\n${rows(',')}`,
    'from pandas': `,0,1,2\n${rows(',', (i) => `${i},`)}`,
    'from pandas, without an index': `0,1,2\n${rows(',')}`,
    'from pandas, without a header': rows(',', (i) => `${i},`),
    'from a German spreadsheet': rows(';').replaceAll('.', ','),
    'written in MATLAB without semicolons': `W = [${rows(' ').trim()}];`,
    'printed by MATLAB': `W =\n\n${rows('   ')}`,
    'in JSON': JSON.stringify(numbers),
    'whose rows are ordered differently from its columns':
      ',a,b,c\nc,81,71,0\na,0,12.5,80\nb,13,0,70.25\n',
    'with an empty diagonal': ',a,b,c\na,,12.5,80\nb,13,-,70.25\nc,81,71,NA\n',
  })) {
    it(`reads delays and weights from a matrix ${source}`, () => {
      expect(numbersIn(text, 'delays')).to.deep.equal(numbers);
      expect(numbersIn(text, 'weights')).to.deep.equal(numbers);
    });
  }

  it('reads empty cells as zero in a sparse weight matrix, but as gaps in delays', () => {
    const text = ',a,b,c\na,0.5,0.5,\nb,0.25,0.5,0.25\nc,,0.5,0.5\n';
    expect(numbersIn(text, 'weights')[0]).to.deep.equal([0.5, 0.5, 0]);
    expect(matrixIn(text, 'delays', {}).entries[0]).to.deep.equal(['0.5', '0.5', '']);
  });

  it('never reads a single missing entry as zero', () => {
    expect(matrixIn(',eu,us\neu,1,40\nus,45,\n', 'delays', {}).entries[1]).to.deep.equal([
      '45',
      '',
    ]);
    expectRejected(() => numbersIn('0.5,0.1,0.4\n0.2,,0.4\n0.3,0.1,0.6\n', 'weights'), 2);
  });

  it("rejects a long list of pairs because it isn't square @slow", () => {
    const pairs = Array.from({ length: 400 * 400 }, (_, i) => `h${i % 400},h${i >> 8},25\n`);
    expectRejected(() => numbersIn(`from,to,ms\n${pairs.join('')}`, 'delays'), 160_000, 'square');
  });
});

describe('an adjacency matrix', () => {
  const ring = '0,1,0,1\n1,0,1,0\n0,1,0,1\n1,0,1,0\n';

  for (const [what, text] of Object.entries({
    'NA on its diagonal': 'NA,1,0,1\n1,NA,1,0\n0,1,NA,1\n1,0,1,NA\n',
    'Inf for a missing link': '0,2,Inf,3\n2,0,4,Inf\nInf,4,0,5\n3,Inf,5,0\n',
    'column names that could also label edge endpoints': `Node 1,Node 2,Node 3,Node 4\n${ring}`,
    'the column names u, v, w, and x': `u,v,w,x\n${ring}`,
    'tabs and an empty diagonal':
      '\ta\tb\tc\td\na\t\t1\t0\t1\nb\t1\t\t1\t0\nc\t0\t1\t\t1\nd\t1\t0\t1\t\n',
    'row numbers': '0,0,1,0,1\n1,1,0,1,0\n2,0,1,0,1\n3,1,0,1,0\n',
  })) {
    it(`is read correctly when it has ${what}`, () => {
      expect(graphIn(text, 'g.csv', {}).edges).to.deep.equal(graphIn(ring, 'g.csv', {}).edges);
    });
  }

  for (const [what, text, fact] of [
    ['a short row', ring.replace('1,0,1,0', '1,0,1'), 2],
    ['a column of degrees', ',a,b,c,degree\na,0,1,1,2\nb,1,0,0,1\nc,1,0,0,1\n', 'degree'],
    ['a column of remarks', ',a,b,c,note\na,0,5,7,x\nb,5,0,0,y\nc,7,0,0,z\n', 'note'],
    ['a missing row', ',a,b,c\na,0,1,1\nb,1,0,0\n', 'c'],
    ['words for entries', ',a,b,c\na,no,yes,yes\nb,yes,no,no\nc,yes,no,no\n', 'matrix'],
    ['letters for entries', 'F T T\nT F F\nT F F\n', 'matrix'],
    ['a row and a column of totals', ',a,b,Total\na,0,1,1\nb,1,0,1\nTotal,1,1,2\n', 'Total'],
    ['-1 for a missing link', '0 2 -1 3\n2 0 4 -1\n-1 4 0 5\n3 -1 5 0\n', -1],
  ] as const) {
    it(`is rejected, rather than read as an edge list, when it has ${what}`, () => {
      expectRejected(() => graphIn(text, 'g.csv', {}), fact);
    });
  }
});

describe('a graph file with about as many rows as columns', () => {
  for (const [what, text, nodes, edges] of [
    ['a complete graph from NetworkX', '0 1 2 3\n1 2 3\n2 3\n3\n', 4, 6],
    ['a complete graph as "node: neighbors" lines', '1: 2 3 4\n2: 3 4\n3: 4\n', 4, 6],
    ['a star', '0 1 2 3\n1 0\n2 0\n3 0\n', 4, 3],
    ['a triangle', '0 1 2\n1 0 2\n2 0 1\n', 3, 3],
    [
      'edges with weights and times',
      '0 1 1 1600000000\n0 2 1 1600000001\n1 2 1 1600000002\n',
      3,
      3,
    ],
  ] as const) {
    it(`isn't mistaken for a matrix when it lists ${what}`, () => {
      const graph = graphIn(text, 'g.txt', {});
      expect([graph.names.length, graph.edges.length]).to.deep.equal([nodes, edges]);
    });
  }
});
