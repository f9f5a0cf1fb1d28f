import { existsSync, mkdirSync, readFileSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { TraceFile } from '../../../pkg/trace/file.ts';
import { Trace } from '../../support/experiments/records.ts';
import { until } from '../../support/processes/lab-process.ts';
import { temporaryFolders } from '../../support/temporary.ts';

/**
 * Sample records, in the order that the master receives them. Arrival order reflects causal order only for records that
 * come from the same node or have the same timestamp.
 */
const HEARD = new Trace()
  .add('n10', 'round', { round: 0 }, 3)
  .add('n2', 'round', { round: 0 }, 3)
  .add('master', 'gone', { id: 'n10' }, 3)
  .add('n2', 'decide', { round: 1 }, 9)
  .add('master', 'end', { orderly: true }, 5)
  .add('master', 'run', { version: 1 }, 4)
  .add('n1', 'counts', {}, 1).records;

const SORTED = ['master run', 'n1 0', 'n10 0', 'n2 0', 'master gone', 'n2 1', 'master end'];

const name = ({ node, seq, kind }: TraceRecord): string =>
  `${node} ${node === 'master' ? kind : seq}`;

function lines(file: string): TraceRecord[] {
  return readFileSync(file, 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line): TraceRecord => JSON.parse(line));
}

describe('TraceFile', () => {
  const folder = temporaryFolders();

  it('sorts records by time and causal order, with the "run" record first and the "end" record last', async () => {
    const file = join(folder(), 'trace.jsonl');
    const trace = new TraceFile(file);
    for (const record of HEARD) trace.add(record);
    expect(trace.records).to.deep.equal(HEARD);
    const ordered = await trace.finish();
    expect(ordered.map(name)).to.deep.equal(SORTED);
    expect(lines(file)).to.deep.equal(ordered);
    expect(readFileSync(file, 'utf8').endsWith('\n')).to.equal(true);
    expect(readdirSync(join(file, '..'))).to.deep.equal(['trace.jsonl']);
  });

  it('keeps records with the same timestamp in arrival order', async () => {
    const trace = new TraceFile(undefined);
    const same = new Trace();
    for (let i = 0; i < 12; i++) same.add(i % 2 === 0 ? 'n2' : 'n1', 'round', {}, 1);
    for (const record of same.records) trace.add(record);
    expect(await trace.finish()).to.deep.equal(same.records);
  });

  it('appends records in arrival order while the run is in progress', async () => {
    const file = join(folder(), 'trace.jsonl');
    const trace = new TraceFile(file);
    for (const record of HEARD) trace.add(record);
    await until('all are written', () => existsSync(file) && lines(file).length >= HEARD.length);
    expect(lines(file)).to.deep.equal(HEARD);
    await trace.finish();
  });

  it('keeps and sorts records in memory when it has no path', async () => {
    const trace = new TraceFile(undefined);
    for (const record of HEARD) trace.add(record);
    expect((await trace.finish()).map(name)).to.deep.equal(SORTED);
  });

  it('writes an empty file for a run that recorded nothing', async () => {
    const file = join(folder(), 'trace.jsonl');
    expect(await new TraceFile(file).finish()).to.deep.equal([]);
    expect(readFileSync(file, 'utf8')).to.equal('');
  });

  it('writes every record of a trace that spans several chunks', async () => {
    const file = join(folder(), 'trace.jsonl');
    const trace = new TraceFile(file);
    const long = new Trace();
    for (let i = 0; i < 40; i++) long.add('n1', 'round', { text: 'x'.repeat(100_000) });
    for (const record of long.records) trace.add(record);
    await trace.finish();
    expect(lines(file).map(({ seq }) => seq)).to.deep.equal([...Array(40).keys()]);
  });

  it('writes the complete sorted file even if appending failed during the run', async () => {
    const file = join(folder(), 'trace.jsonl');
    // A dangling symlink makes appending fail. finish() still succeeds, because the sorted file replaces the symlink
    // itself.
    symlinkSync(join('missing', 'trace.jsonl'), file);
    const trace = new TraceFile(file);
    for (const record of HEARD) trace.add(record);
    await trace.finish();
    expect(lines(file).map(name)).to.deep.equal(SORTED);
  });

  const UNWRITABLE: readonly { name: string; path: (folder: string) => string; code: string }[] = [
    {
      name: 'the parent folder is missing',
      path: (f) => join(f, 'none', 't.jsonl'),
      code: 'ENOENT',
    },
    {
      name: 'the path is a folder',
      path: (f) => {
        mkdirSync(join(f, 't.jsonl', 'x'), { recursive: true });
        return join(f, 't.jsonl');
      },
      code: 'EISDIR',
    },
  ];
  for (const { name: what, path, code } of UNWRITABLE) {
    it(`keeps recording in memory, and finish() rejects with the write error, when ${what}`, async () => {
      const trace = new TraceFile(path(folder()));
      for (const record of HEARD) trace.add(record);
      // Add records both before and after the stream detects the error.
      await new Promise((resolve) => {
        setImmediate(() => setImmediate(resolve));
      });
      for (const record of HEARD) trace.add(record);
      const error: unknown = await trace.finish().then(
        () => undefined,
        (reason: unknown) => reason,
      );
      expect(error).to.be.instanceOf(Error).with.property('code', code);
      expect(trace.records).to.have.length(2 * HEARD.length);
    });
  }
});
