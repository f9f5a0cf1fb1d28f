/** Relaxed validity: the proven distance by which FCA and Delphi may leave the range of the honest values. */
import { DelphiGrid, validityRelaxation } from '../rounds/delphi-grid.ts';
import { fcaInputMargin, fcaRoundMargin } from '../fca.ts';
import type { AgreementPlan } from '../plan.ts';
import { ZERO, type Rational } from '../../../core/rational.ts';
import { exactReader, spread } from '../spread.ts';

interface ValidityMargin {
  /** How far values may lie outside the range of the honest inputs, in any round. */
  readonly ofInputs: Rational;
  /**
   * How far values of the next round may lie outside the range of the honest values of `round`. Absent: nothing
   * is proven.
   */
  ofRound?(round: number): Rational;
}

/** @returns undefined for algorithms with strict validity, whose values never leave the honest range. */
export function validityMargin(plan: AgreementPlan): ValidityMargin | undefined {
  if (plan.model === 'async-delphi' && plan.delphi !== undefined) {
    return { ofInputs: validityRelaxation(new DelphiGrid(plan.delphi), honestSpread(plan)) };
  }
  if (plan.model !== 'sync-fca') return undefined;
  return { ofInputs: fcaInputMargin(plan), ofRound: (round) => fcaRoundMargin(plan, round) };
}

/** The spread of the inputs of honest nodes. */
export function honestSpread({ ids, liars, inputs, arithmetic }: HonestInputs): Rational {
  const read = exactReader(arithmetic);
  const honest = ids.filter((id) => !liars.includes(id));
  return spread(honest.map((id) => read(inputs[id]) ?? ZERO));
}

export type HonestInputs = Pick<AgreementPlan, 'ids' | 'liars' | 'inputs' | 'arithmetic'>;
