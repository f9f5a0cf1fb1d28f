import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { LabError } from '../../../pkg/core/errors.ts';
import { readTrace } from '../../../pkg/trace/read.ts';
import { Trace } from '../../support/experiments/records.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const textOf = ({ records }: Trace): string =>
  records.map((record) => `${JSON.stringify(record)}\n`).join('');

describe('readTrace', () => {
  const folder = temporaryFolders();

  function written(text: string): string {
    const file = join(folder(), 'trace.jsonl');
    writeFileSync(file, text);
    return file;
  }

  it('returns all records in order, including those larger than a read chunk', () => {
    const trace = new Trace();
    for (let i = 0; i < 30; i++) {
      trace.add('n1', 'round', { text: 'é'.repeat(i % 10 === 0 ? 700_000 : 100) }, i);
    }
    expect([...readTrace(written(textOf(trace)))]).to.deep.equal(trace.records);
  });

  it('skips a truncated last line', () => {
    const trace = new Trace().add('n1', 'round').add('n1', 'decide');
    const text = textOf(trace);
    const [first] = trace.records;
    expect([...readTrace(written(text.slice(0, -5)))]).to.deep.equal([first]);
    expect([...readTrace(written(text.trimEnd()))]).to.deep.equal(trace.records);
  });

  it('reports the line number and text of an invalid record', () => {
    const text = `${textOf(new Trace().add('n1', 'round'))}{"node":"n1","kind":"x"}\n`;
    const file = written(text);
    const read = (): unknown => [...readTrace(file)];
    expect(read).to.throw(LabError, `${file}:2:`).with.property('code', 'ERR_TRACE');
    expect(read).to.throw('{"node":"n1","kind":"x"}');
  });
});
