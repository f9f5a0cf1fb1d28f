import { expect } from 'chai';
import type { NamedGraph } from '../../../../pkg/config/graphs/named-graph.ts';
import { graphIn } from '../../../../pkg/config/graphs/read-graph.ts';
import { expectMentions } from '../../../support/facts.ts';

const read = (lines: string, options = {}) =>
  graphIn(lines.replaceAll('|', '\n'), 'graph.txt', options);
const sizeOf = ({ names, edges }: NamedGraph) => [names.length, edges.length];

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
      'names with commas',
      'Porto,+P1 Vigo,+S2 2|Vigo,+S2 Lyon,+F3 9|Lyon,+F3 Porto,+P1 1',
      [3, 3],
      'delimiter',
    ],
    [
      'neighbor lists with a self-loop',
      'a, b, c|b, d|c, d, e, a|d, e|e, a, e',
      [5, 5],
      'adjacency',
    ],
    ['a leading edge count', '6|0 1 5|0 2 3|0 3 8|1 2 4|1 3 7|2 3 9', [6, 6], 'header'],
    ['a weighted LGL file', '# 0|1 5|2 7|# 1|2 8', [5, 3], 'LGL'],
    [
      'a weighted first edge that shares no node with the other edges',
      'A B 2.5|C D 4.6|D E 2.3',
      [5, 3],
      'header',
    ],
    ["pandas' numbered header", '0,1,2|2,1,5|3,1,3|4,1,9|5,1,5', [6, 5], 'header'],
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
    ['a ring with a leading node count', '4|0 1|1 2|2 3|3 0', [4, 4]],
  ] as const) {
    it(`gets no warning for ${what}`, () => {
      expect(sizeOf(read(lines))).to.deep.equal(size);
      expect(read(lines).warnings).to.deep.equal([]);
    });
  }

  for (const lines of [
    'e1,a,b|e2,a,c|e3,b,d|e4,c,d',
    '0,0,1|1,0,2|2,1,2|3,2,3|4,1,3',
    '901,1,2|907,2,3|911,3,1|915,3,4',
  ]) {
    it(`is rejected when the first two columns don't look like endpoints, as in "${lines}"`, () => {
      expect(() => read(lines)).to.throw('endpoints: [2, 3]');
      expect(read(lines, { endpoints: [2, 3] }).warnings).to.deep.equal([]);
    });
  }
});
