/** Assertions for a `LabError`, which has a machine-readable code and a human-readable message. */
import { expect } from 'chai';
import { LabError } from '../../../pkg/core/errors.ts';
import { expectMentions, type Mention } from '../facts.ts';

/** Asserts that the error has this code and that its message mentions each item in `told`. */
export function expectLabError(
  error: unknown,
  code: string,
  ...told: readonly Mention[]
): LabError {
  if (!(error instanceof LabError)) throw new Error(`no refusal: ${String(error)}`);
  expect(error.code).to.equal(code);
  if (told.length > 0) expectMentions(error.message, ...told);
  return error;
}

/** Asserts that `body` throws an error with this code, and that its message mentions each item in `told`. */
export function expectThrowsLabError(
  body: () => unknown,
  code: string,
  ...told: readonly Mention[]
): LabError {
  let thrown: unknown;
  try {
    body();
  } catch (error) {
    thrown = error;
  }
  return expectLabError(thrown, code, ...told);
}
