/** Computes the smallest difference that displayed values must show: epsilon, or the input spread if that's smaller. */
import { toNumber } from '../../../core/rational.ts';
import type { ArithmeticName } from '../../../algorithms/agreement/arithmetic.ts';
import { exactReader, spread, epsilonOf } from '../../../algorithms/agreement/spread.ts';
import { smallestDistance } from '../../../core/digits.ts';
import type { Json } from '../../../core/json.ts';
import type { AgreementResult } from '../result.ts';

/** @param inputs The inputs of the honest nodes. */
export function valueResolution(
  inputs: readonly (Json | undefined)[],
  { epsilon, arithmetic }: { readonly epsilon: Json; readonly arithmetic: ArithmeticName },
): number {
  const read = exactReader(arithmetic);
  const exact = inputs.flatMap((input) => read(input) ?? []);
  return smallestDistance(toNumber(epsilonOf({ arithmetic, epsilon })), toNumber(spread(exact)));
}

export function resultResolution(
  nodes: AgreementResult['nodes'],
  config: AgreementResult['config'],
): number {
  if (config.experiment !== 'agreement') return 0;
  const honest = nodes.filter(({ fate }) => fate !== 'byzantine');
  return valueResolution(
    honest.map(({ input }) => input),
    config.agreement,
  );
}
