/** Checks whether the run achieved the requested operation rate. */
import type { OperationHistory } from '../history.ts';
import type { TestSettings } from '../settings.ts';

/** We warn if the run started less than this fraction of the requested operations. */
const SHARE_MIN = 0.9;

/** We don't warn if fewer operations than this were expected, because a shortfall could then be due to chance. */
const EXPECTED_MIN = 1000;

const NS_PER_S = 1e9;

/** Returns a warning with a suggested fix if too few operations started. Runs in linear time. */
export function lowRateWarning(
  history: OperationHistory,
  { rate, concurrency }: Pick<TestSettings, 'rate' | 'concurrency'>,
): string | undefined {
  const started = history.filter(({ type, final }) => type === 'invoke' && final !== true);
  const count = started.length;
  const seconds = ((started.at(-1)?.time ?? 0) - (started[0]?.time ?? 0)) / NS_PER_S;
  if (rate * seconds < EXPECTED_MIN || count >= SHARE_MIN * rate * seconds) return undefined;
  return (
    `The run started only ${Math.round(count / seconds)} of the requested ${rate} operations per second, because each client ` +
    `waits for a response before sending its next request. Raise the number of clients from ${concurrency} (try --concurrency ` +
    `${2 * concurrency}), or use a less busy machine.`
  );
}
