/** Spies on the checks of `fixtures/explore/hidden-bug.mjs`. */
import { mock } from 'node:test';
import { CheckModule } from '../../../pkg/user-code/sandbox/check-module.ts';

/** Collects the values that the invariant and the check observe while a task runs. */
export async function viewsDuring(task: () => unknown) {
  const spy = mock.method(CheckModule.prototype, 'call');
  try {
    await task();
    return new Set(spy.mock.calls.map(({ result }) => (result as { text?: string })?.text));
  } finally {
    mock.reset();
  }
}
