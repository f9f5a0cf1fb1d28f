/** Speeds up tests of user code that deliberately hangs, which would otherwise take seconds each to time out. */
import { after, before } from 'mocha';
import { userCodeTimeouts } from '../../pkg/user-code/sandbox/timeouts.ts';

/**
 * Shortens the user code timeouts in this thread for every test in the calling suite. Use it only when all of the
 * suite's user code should hang, because working code could exceed these timeouts on a busy machine.
 */
export function useShortUserCodeTimeouts(): void {
  const usual = { ...userCodeTimeouts };
  before(() => {
    Object.assign(userCodeTimeouts, { stepMs: 300, answerMs: 500 });
  });
  after(() => {
    Object.assign(userCodeTimeouts, usual);
  });
}
