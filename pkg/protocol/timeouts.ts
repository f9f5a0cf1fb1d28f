/** How long user code may take, in ms of real time. Mutable, so that tests of hanging code can shorten the limits. */
export const userCodeTimeouts = {
  /** For a step of a protocol, or a call of an averaging rule. Both normally take less than a millisecond. */
  stepMs: 3000,
  /** For an answer of an external program, which may be slow to start. */
  answerMs: 10_000,
  /** The load, in runnable processes per processor, above which a slow answer is no proof of a hang. */
  load: 2,
};
