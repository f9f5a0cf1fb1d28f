import { expect } from 'chai';
import { describe, it } from 'mocha';
import { delaysIn } from '../../../../pkg/config/tables/link-delays.ts';

const LINKS = '1,2,40\n1,3,90\n2,3,60';

describe('delaysIn', () => {
  for (const [text, options] of [
    [LINKS, { format: 'edges' }],
    [LINKS, { endpoints: [1, 2] }],
    [`node1,node2,ms\n${LINKS}`, {}],
    [`source,target,weight\n${LINKS}`, { column: 'weight' }],
    ['60,2,3,x\n90,3,1,x\n40,1,2,x', { endpoints: [2, 3], column: 1 }],
  ] as const) {
    it(`reads links from ${JSON.stringify([text, options])}`, () => {
      expect(delaysIn(text, options).entries.join(' ')).to.equal('0,40,90 40,0,60 90,60,0');
    });
  }

  it('asks about a 3 by 3 matrix only if it could be three links', () => {
    expect(() => delaysIn(LINKS, {})).to.throw('format: edges');
    expect(delaysIn(LINKS, { format: 'matrix' })).not.to.have.property('warnings');
    expect(delaysIn('1,40,90\n40,1,60\n90,60,1', {})).not.to.have.property('warnings');
  });

  it('ignores a last column of remarks in a matrix', () => {
    const text = 'region,eu,us,Remarks\neu,1,62,checked\nus,63,1,';
    const { titles, entries } = delaysIn(text, {});
    expect([titles, entries.flat()]).to.deep.equal([
      ['eu', 'us'],
      ['1', '62', '63', '1'],
    ]);
    expect(() => delaysIn(text.replace('checked', '7'), {})).to.throw();
  });

  for (const title of ['ping', 'rtt', 'RTT (ms)', 'ping_ms'])
    it(`asks whether a column named ${title} holds round trips`, () => {
      const text = `from,to,${title}\na,b,100`;
      expect(() => delaysIn(text, {})).to.throw('roundTrip: true');
      expect(delaysIn(text, { roundTrip: false }).entries[0]).to.deep.equal(['0', '100']);
    });

  it('names the key that would make a file readable', () => {
    expect(() => delaysIn(`${LINKS}\n1,4,20\n2,4,30\n3,4,70`, {})).to.throw('format: edges');
    const short = 'site1,site2,latency_ms,jitter_ms\na,b,5,1\na,c,6,1\nb,c,7,1\nb,d,8,1';
    expect(() => delaysIn(short, {})).to.throw('format: edges');
    expect(() => delaysIn('ms,a,b,c\na,0,1,2\nb,1,0,3', {})).to.throw(/^(?!.*format: edges)/);
    expect(() => delaysIn(`source,target,weight\n${LINKS}`, {})).to.throw('column: NAME');
    expect(() => delaysIn(LINKS, { format: 'matrix', column: 3 })).to.throw('column');
  });
});
