/**
 * In `sync-fca`, each round's spread is bounded relative to the input spread, not the previous round. A round that
 * starts well below its bound can therefore widen the spread.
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
      doc: '`sync-fca` requires `agreement.arithmetic: rational` because it compares distances exactly.',
      reads: ['agreement.arithmetic'],
      check({ agreement: { model, arithmetic } }, refuse) {
        if (arithmetic === 'rational') return;
        refuse(
          'agreement.arithmetic',
          `${model} requires rational arithmetic because rounding errors would make it discard honest values.`,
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
      `In round ${round}, the spread was ${formatExact(apart)}, but the proven bound is ${formatExact(bound)} ` +
        `(${formatExact(ratio ?? ZERO)} times the input spread).`,
    ];
  });
}
