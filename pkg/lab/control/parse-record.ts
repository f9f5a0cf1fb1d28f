/** Parses a journal line that the master has received. */
import type { TraceRecord } from '../../trace/record.ts';
import { asInteger, asNodeId, asNumber, asString } from '../../wire/shape.ts';
import { parseObject } from '../../wire/json-text.ts';
import { object } from '../../wire/schema.ts';

const head = object({ node: asNodeId, seq: asInteger, at: asNumber, kind: asString });

/**
 * Parses a trace record that the master has received on `JOURNAL_CHANNEL`.
 * @throws {LabError} `ERR_BAD_SHAPE`, naming the field.
 */
export function parseRecord(line: unknown): TraceRecord {
  const record = parseObject(line, 'record');
  return { ...record, ...head(record, 'record') };
}
