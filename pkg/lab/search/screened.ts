/** What screening covered. This type is public, so its file mustn't import anything that needs Node.js's types. */

/** Screened seeds never count as passes. */
export interface Screened {
  readonly requested: number;
  /** How many seeds were screened, up to the first failure. */
  readonly seeds: number;
  /** How many of them got an ordinary run. */
  readonly fullRuns: number;
  /** Set if seeds got ordinary runs because an invariant doesn't work on live states. */
  readonly neededCopies?: true;
}
