/** Rejects a callback that we'd never call. It may hold a test's assertions, so the test would pass without them. */
import { ConfigError } from '../../core/errors.ts';
import { propertiesOf } from '../../core/json.ts';

const ADVICE =
  "Only run(experiment, { during }) takes a callback. To try many seeds, write: for (let seed = 1; seed <= 100; seed++) await run(experiment, { engine: 'sim', seed, during });";

const isCallback = (value: unknown): boolean => typeof value === 'function';

/**
 * @param args The arguments after the experiment, starting with the options.
 * @param used The option that may be a function.
 */
export function assertNoIdleCallback(name: string, args: readonly unknown[], used?: string): void {
  const options = propertiesOf(args[0]);
  const key = [...Object.keys(options), 'during'].find(
    (each) => each !== used && isCallback(options[each]),
  );
  if (
    key === undefined &&
    !args.some(isCallback) &&
    !args.slice(1).some((arg) => isCallback(propertiesOf(arg)['during']))
  )
    return;
  const message = `Your callback would never be called. ${ADVICE}`;
  throw new ConfigError(`${name}()`, [{ path: key ?? '', message }]);
}
