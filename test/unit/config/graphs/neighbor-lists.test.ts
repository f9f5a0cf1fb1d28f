import { expect } from 'chai';
import { describe, it } from 'mocha';
import { graphIn } from '../../../../pkg/config/graphs/read-graph.ts';

function edgesIn(text: string, options = {}) {
  const { names, edges } = graphIn(text, 'g.txt', options);
  return edges.map(({ from, to }) => `${names[from]}-${names[to]}`).join();
}

describe('lists of neighbors', () => {
  for (const text of [
    'A:B,C\nB:C,D',
    'A -> B, C\nB -> C, D',
    'A : B C\nB : C D',
    'A: B C;\nB: C D;',
    "A: ('B', 'C')\nB: ('C', 'D')",
    'A: [B, C]\nB: [C, D]\nC: []',
  ]) {
    it(`are read from ${JSON.stringify(text)}`, () => {
      for (const options of [{}, { format: 'adjacency' }])
        expect(edgesIn(text, options)).to.equal('A-B,A-C,B-C,B-D');
    });
  }

  for (const [text, edges] of [
    ['a:7001,b:7001\nb:7001,c:7001', 'a:7001-b:7001,b:7001-c:7001'],
    ['New York -> San Jose\nSan Jose -> Reno', 'New York-San Jose,San Jose-Reno'],
    ['a: b 0.5\nb: c 2', 'a-b,b-c'],
    ['a b 12:30\nb c 12:31', 'a-b,b-c'],
    ['1 2 w:3\n2 3 w:4', '1-2,2-3'],
    ['1: 2 10\n2: 3 20\n3: 1 30', '1-2,2-3,3-1'],
  ] as const) {
    it(`aren't read from ${JSON.stringify(text)}`, () => expect(edgesIn(text)).to.equal(edges));
  }

  it('are refused if a comma is missing', () => {
    expect(() => edgesIn('a: b, c\nb: a c\nc: a, b')).to.throw('"a c"');
  });

  it('are refused if the first line may be a header', () => {
    const text = 'node: neighbors\na: b c\nb: c';
    expect(() => edgesIn(text)).to.throw('header: true');
    expect(edgesIn(text, { header: true })).to.equal('a-b,a-c,b-c');
  });

  it('are refused if the first line may be a title', () => {
    const text = 'Adjacency list:\na: b, c\nb: c';
    expect(() => edgesIn(text)).to.throw('header: true');
    expect(edgesIn(text, { header: true })).to.equal('a-b,a-c,b-c');
    expect(graphIn('c:\na: b, c\nb: c', 'g.txt', {}).warnings).to.deep.equal([]);
  });

  it('are refused if a prefix hides the colon', () => {
    expect(() => edgesIn('Node 0: 1, 2\nNode 1: 0, 2')).to.throw('"Node 0: 1"');
    const cities = 'New York: York, Leeds\nYork: New York, Leeds';
    expect(graphIn(cities, 'g.txt', {}).warnings).to.deep.equal([]);
  });

  it('belong to the node with their line number if rowLabels is false', () => {
    const options = { format: 'adjacency', rowLabels: false };
    expect(edgesIn('1 2\n\n3\n0', options)).to.equal('0-1,0-2,2-3,3-0');
    expect(edgesIn('2 3\n3\n1', options)).to.equal('1-2,1-3,2-3');
    expect(() => edgesIn('a b\nb c', options)).to.throw('rowLabels');
  });
});
