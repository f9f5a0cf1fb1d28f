/**
 * `sync-fca`: what is proven is a bound on the spread of each round, from that of the inputs on. A round that began
 * far below its bound may widen the spread.
 */
import { worstCaseSpread } from '../../../algorithms/agreement/bounds/contraction.ts';
import { honestSpread } from '../../../algorithms/agreement/bounds/validity-margin.ts';
import { settingOfPlan } from '../../../algorithms/agreement/plan.ts';
import { ZERO, compare, mul, toText } from '../../../core/rational.ts';
import { formatExact } from '../../../core/wording.ts';
import type { AgreementHistory } from '../checks/history.ts';
import type { RoundRow } from '../checks/rounds-table.ts';
import { PLAIN, type ModelSupport } from './model.ts';

export const syncFcaSupport: ModelSupport = {
  ...PLAIN,
  isExact: true,
  contraction: {
    ...PLAIN.contraction,
    roundFactor: () => undefined,
    violations: aboveInitialBound,
    replacesFactor: true,
  },
  planFields: (_, inputs) => ({ delta: toText(honestSpread(inputs)) }),
  rules: [
    {
      doc: '`sync-fca` needs `agreement.arithmetic: rational`, as it compares distances exactly.',
      reads: ['agreement.arithmetic'],
      check({ agreement: { model, arithmetic } }, refuse) {
        if (arithmetic === 'rational') return;
        refuse(
          'agreement.arithmetic',
          `${model} drops honest values that rounding moved away; use rational`,
        );
      },
    },
  ],
};

function aboveInitialBound({ plan, exact }: AgreementHistory, rows: readonly RoundRow[]): string[] {
  const setting = settingOfPlan(plan);
  const inputs = exact(plan.delta) ?? ZERO;
  return rows.flatMap(({ round, spread: apart }) => {
    const ratio = worstCaseSpread(setting, round);
    const bound = ratio === undefined ? undefined : mul(ratio, inputs);
    if (bound === undefined || compare(apart, bound) <= 0) return [];
    return [
      `In round ${round}, the spread was ${formatExact(apart)}. Theory guarantees at most ${formatExact(bound)}, ` +
        `which is ${formatExact(ratio ?? ZERO)} of that of the inputs.`,
    ];
  });
}
