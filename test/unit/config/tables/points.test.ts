import { expect } from 'chai';
import { describe, it } from 'mocha';
import { pointsIn } from '../../../../pkg/config/tables/points.ts';

const read = (text: string, layout = {}) =>
  pointsIn(text, layout).points.map((point) => point.map(Number));

describe('pointsIn', () => {
  for (const [source, text] of Object.entries({
    'a plain CSV': '0.5,2\n-1,4\n3,0.25\n',
    'a CSV with a header': 'x,y\n0.5,2\n-1,4\n3,0.25\n',
    'named rows': 'robot,x,y\nann,0.5,2\nbob,-1,4\ncy,3,0.25\n',
    'numeric IDs': 'id,x,y\n7,0.5,2\n3,-1,4\n9,3,0.25\n',
    pandas: ',0,1\n0,0.5,2\n1,-1,4\n2,3,0.25\n',
    NumPy: '# x y\n5.0e-01 2.0e+00\n-1.0e+00 4.0e+00\n3.0e+00 2.5e-01\n',
    R: '"V1" "V2"\n"1" 0.5 2\n"2" -1 4\n"3" 3 0.25\n',
    'a German spreadsheet': 'x;y\n0,5;2\n-1;4\n3;0,25\n',
    JSON: '[[0.5, 2], [-1, 4], [3, 0.25]]',
  }))
    it(`reads ${source}`, () => {
      expect(read(text)).to.deep.equal([
        [0.5, 2],
        [-1, 4],
        [3, 0.25],
      ]);
    });

  const PLANTS = 'note,x,y,kind\ntall,0.5,2,rose\ntall,-1,4,iris\n';

  for (const columns of [['x', 'y'], [2, 3], { from: 'x', to: 3 }])
    it(`reads the columns ${JSON.stringify(columns)}`, () => {
      expect(pointsIn(PLANTS, { columns })).to.deep.include({
        points: [
          ['0.5', '2'],
          ['-1', '4'],
        ],
        labels: undefined,
      });
    });

  for (const [columns, advice] of [
    [['x', 'z'], 'note, x, y, kind'],
    [{ from: 'y', to: 'x' }, 'to the left'],
    [['x', 'kind'], 'must be a number'],
  ] as const)
    it(`refuses the columns ${JSON.stringify(columns)}`, () => {
      expect(() => read(PLANTS, { columns })).to.throw(advice);
    });

  it("doesn't take the numbers that pandas uses as titles for positions", () => {
    const [text, header] = [',0,1,2\n0,5,6,7\n1,8,9,4\n', true];
    expect(() => read(text, { header, columns: [1, 2] })).to.throw('use quotes');
    expect(pointsIn(text, { columns: ['1', '2'] }).points[0]).to.deep.equal(['6', '7']);
  });

  it('reads a column of whole numbers as a coordinate', () => {
    expect(read('x,y,z\n0.5,2,1\n-1,4,0\n')[0]).to.deep.equal([0.5, 2, 1]);
  });

  for (const [problem, text, advice] of [
    ['a column of text', PLANTS, 'columns:'],
    ['a column of labels', 'x,y,label\n0.5,2,1\n-1,4,0\n', 'columns:'],
    ['a later column of IDs', 'x,y,point_id\n0.5,2,1\n-1,4,0\n', 'columns:'],
    ['a first row that counts the columns', '0,1,2\n5,5,5\n7,8,9\n', 'header: false'],
    ['a first column that counts the rows', '1,5,5\n2,7,8\n3,9,9\n', 'rowLabels: false'],
    ['a missing value', 'x,y\n1,5\n7,NaN\n', 'line 3'],
    ['a missing value in the first row', 'NA,NA\n7,8\n', 'line 1'],
    ['a short row', '1,5,6\n7,8\n4,4,4\n', 'Line 2'],
    ['a row of totals', 'a,1,5\nb,7,8\nTotal,8,13\n', 'summary'],
    ['a single column', '1\n5\n', 'at least 2'],
  ] as const)
    it(`rejects ${problem}`, () => {
      expect(() => read(text)).to.throw(advice);
    });

  it('follows the settings that settle a question', () => {
    expect(read('0,1\n5,6\n', { header: false })).to.deep.equal([
      [0, 1],
      [5, 6],
    ]);
    expect(read('1,5,5\n2,7,8\n3,9,9\n', { rowLabels: true })[0]).to.deep.equal([5, 5]);
  });
});
