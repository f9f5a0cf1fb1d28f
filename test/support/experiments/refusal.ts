/** What the program says when it refuses something: a code for scripts, and a sentence that tells the facts. */
import { expect } from 'chai';
import { LabError } from '../../../pkg/core/errors.ts';
import { expectTold, type Fact } from '../facts.ts';

/** Demands an error with this code that tells these facts. */
export function expectRefusal(error: unknown, code: string, ...told: readonly Fact[]): LabError {
  if (!(error instanceof LabError)) throw new Error(`no refusal: ${String(error)}`);
  expect(error.code).to.equal(code);
  if (told.length > 0) expectTold(error.message, ...told);
  return error;
}

/** Demands that this throws such an error. */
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
