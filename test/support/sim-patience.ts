/** Users' code that hangs on purpose: tests of it would wait for seconds each until it is given up. */
import { after, before } from 'mocha';
import { userCodeTimeouts } from '../../pkg/user-code/timeouts.ts';

/**
 * Gives up code soon in all tests of the suite that calls it, as long as it runs in this thread. All of it should hang:
 * on a busy machine other code may take that long.
 */
export function losePatienceSoon(): void {
  const usual = { ...userCodeTimeouts };
  before(() => {
    Object.assign(userCodeTimeouts, { stepMs: 300, answerMs: 500 });
  });
  after(() => {
    Object.assign(userCodeTimeouts, usual);
  });
}
