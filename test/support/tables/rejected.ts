/** Asserts that reading a data file throws a `DataFileError` that mentions the given details. */
import { expect } from 'chai';
import { DataFileError } from '../../../pkg/config/tables/readings.ts';
import { expectMentions, type Mention } from '../facts.ts';

export function expectRejected(read: () => unknown, ...facts: readonly Mention[]): void {
  let result: unknown;
  try {
    result = read();
  } catch (error) {
    if (!(error instanceof DataFileError)) throw error;
    expectMentions(error.message, ...facts);
    return;
  }
  expect.fail(`expected an error, but got ${JSON.stringify(result)}`);
}
