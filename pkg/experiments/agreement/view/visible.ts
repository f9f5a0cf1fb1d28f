/** The smallest difference that shown values must reveal: epsilon, or the spread of the inputs if that is less. */
import { toNumber } from '../../../agreement/rational.ts';
import type { ArithmeticName } from '../../../agreement/arithmetic.ts';
import { exactReader, spread, epsilonOf } from '../../../agreement/spread.ts';
import { apartOf } from '../../../core/digits.ts';
import type { Json } from '../../../core/json.ts';
import type { AgreementResult } from '../result.ts';

/** @param inputs The inputs of the honest nodes. */
export function visible(
  inputs: readonly (Json | undefined)[],
  { epsilon, arithmetic }: { readonly epsilon: Json; readonly arithmetic: ArithmeticName },
): number {
  const read = exactReader(arithmetic);
  const exact = inputs.flatMap((input) => read(input) ?? []);
  return apartOf(toNumber(epsilonOf({ arithmetic, epsilon })), toNumber(spread(exact)));
}

export function visibleIn(
  nodes: AgreementResult['nodes'],
  config: AgreementResult['config'],
): number {
  if (config.experiment !== 'agreement') return 0;
  const honest = nodes.filter(({ fate }) => fate !== 'byzantine');
  return visible(
    honest.map(({ input }) => input),
    config.agreement,
  );
}
