import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { LineSplitter } from '../../../pkg/core/line-splitter.ts';

describe('a line splitter', () => {
  it('produces the same lines regardless of chunk boundaries', async () => {
    const chunk = fc.array(fc.constantFrom('a', ' ', '\r', '\n')).map((each) => each.join(''));
    await fc.assert(
      fc.property(fc.array(chunk), (chunks) => {
        const lines: string[] = [];
        const splitter = new LineSplitter((line) => lines.push(line));
        for (const each of chunks) splitter.push(each);
        expect([...lines, splitter.unfinished]).to.deep.equal(chunks.join('').split('\n'));
      }),
    );
  });

  for (const text of ['a\nb', 'a\nb\n']) {
    it(`delivers the last line of ${JSON.stringify(text)} once`, () => {
      const lines: string[] = [];
      const splitter = new LineSplitter((line) => lines.push(line));
      splitter.push(text);
      splitter.end();
      expect(lines).to.deep.equal(['a', 'b']);
    });
  }

  it('reports an overlong line once, skips it, and keeps the line numbers correct', () => {
    const seen: string[] = [];
    const splitter = new LineSplitter((line, number) => seen.push(`${number} ${line}`), {
      charactersMax: 4,
      onTooLong: (line, number) => seen.push(`${number} ${line}...`),
    });
    for (const chunk of ['four\n123', '45', '678901', '\nyes\n']) splitter.push(chunk);
    expect(seen).to.deep.equal(['1 four', '2 1234...', '3 yes']);
  });
});
