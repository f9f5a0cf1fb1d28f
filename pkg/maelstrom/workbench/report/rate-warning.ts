/** Checks whether operations were as frequent as requested. */
import type { OperationHistory } from '../history.ts';
import type { TestSettings } from '../settings.ts';

/** A warning is given if less than this share of the requested operations began. */
const SHARE_MIN = 0.9;

/** With fewer operations, random variation could explain the difference. */
const EXPECTED_MIN = 1000;

const NS_PER_S = 1e9;

/** @returns a sentence with a remedy when fewer operations began than requested. O(length). */
export function lowRateWarning(
  history: OperationHistory,
  { rate, concurrency }: Pick<TestSettings, 'rate' | 'concurrency'>,
): string | undefined {
  const started = history.filter(({ type, final }) => type === 'invoke' && final !== true);
  const count = started.length;
  const seconds = ((started.at(-1)?.time ?? 0) - (started[0]?.time ?? 0)) / NS_PER_S;
  if (rate * seconds < EXPECTED_MIN || count >= SHARE_MIN * rate * seconds) return undefined;
  return (
    `Only ${Math.round(count / seconds)} of the requested ${rate} operations per second were started: each of the ` +
    `${concurrency} clients waits for a reply before its next request. Use more clients (--concurrency ` +
    `${2 * concurrency}) or a less busy machine.`
  );
}
