import { expect } from 'chai';
import { describe, it } from 'mocha';
import { parseRecord } from '../../../../pkg/lab/control/messages.ts';
import { Trace } from '../../../support/experiments/records.ts';
import { expectThrowsLabError } from '../../../support/experiments/refusal.ts';

const RECORDS = new Trace()
  .add('n1', 'round', { round: 0, value: -0.5, heard: [['n2', 0.1]] }, 1.25)
  .add('n1', 'counts', { byKind: { value: 3 }, peers: { n2: [1, 0, 2] }, view: {}, gone: null })
  .add('n2', 'crash', { afterSends: 3, planned: true, cause: 'ünïcode' }, 0.001).records;

function line(fields: object): string {
  return JSON.stringify({ node: 'n1', seq: 0, at: 0, kind: 'x', ...fields });
}

describe('parseRecord', () => {
  for (const record of RECORDS) {
    it(`round-trips a "${record.kind}" record`, () => {
      expect(parseRecord(JSON.stringify(record))).to.deep.equal(record);
    });
  }

  for (const [name, text, ...told] of [
    ["a value that isn't a string", 7, 'record', 'JSON'],
    ['a truncated line', '{"node":"n1"', 'record', 'JSON'],
    ['an array', '[]', 'record'],
    ['a record with an empty node ID', line({ node: '' }), 'record.node'],
    ['a record with a negative sequence number', line({ seq: -1 }), 'record.seq'],
    ['a record without a timestamp', line({ at: null }), 'record.at'],
    ["a record whose kind isn't a string", line({ kind: 5 }), 'record.kind'],
  ] as const) {
    it(`rejects ${name}`, () => {
      expectThrowsLabError(() => parseRecord(text), 'ERR_BAD_SHAPE', ...told);
    });
  }
});
