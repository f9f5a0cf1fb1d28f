/** Assertions for errors, which have a code for scripts and a message for people. */
import { expect } from 'chai';
import { LabError } from '../../../pkg/core/errors.ts';
import { expectTold, type Fact } from '../facts.ts';

/** Asserts that the error has this code and that its message mentions each item in `told`. */
export function expectRefusal(error: unknown, code: string, ...told: readonly Fact[]): LabError {
  if (!(error instanceof LabError)) throw new Error(`no refusal: ${String(error)}`);
  expect(error.code).to.equal(code);
  if (told.length > 0) expectTold(error.message, ...told);
  return error;
}

/** Asserts that `body` throws an error with this code, and that its message mentions each item in `told`. */
export function expectRefused(
  body: () => unknown,
  code: string,
  ...told: readonly Fact[]
): LabError {
  let thrown: unknown;
  try {
    body();
  } catch (error) {
    thrown = error;
  }
  return expectRefusal(thrown, code, ...told);
}
