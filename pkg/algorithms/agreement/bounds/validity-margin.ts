/** Relaxed validity: proven bounds on how far FCA and Delphi can stray outside the range of honest values. */
import { DelphiGrid, validityRelaxation } from '../rounds/delphi-grid.ts';
import { fcaInputMargin, fcaRoundMargin } from '../fca.ts';
import type { AgreementPlan } from '../plan.ts';
import { ZERO, type Rational } from '../../../core/rational.ts';
import { exactReader, spread } from '../spread.ts';

interface ValidityMargin {
  /** How far a value in any round can be outside the range of honest inputs. */
  readonly ofInputs: Rational;
  /** How far values in `round` + 1 can be outside the range of honest values in `round`. Absent if it isn't proven. */
  ofRound?(round: number): Rational;
}

/** Returns undefined for algorithms with strict validity, whose values never leave the honest range. */
export function validityMargin(plan: AgreementPlan): ValidityMargin | undefined {
  if (plan.model === 'async-delphi' && plan.delphi !== undefined) {
    return { ofInputs: validityRelaxation(new DelphiGrid(plan.delphi), honestSpread(plan)) };
  }
  if (plan.model !== 'sync-fca') return undefined;
  return { ofInputs: fcaInputMargin(plan), ofRound: (round) => fcaRoundMargin(plan, round) };
}

/** Returns the spread of the honest nodes' inputs. */
export function honestSpread({ ids, liars, inputs, arithmetic }: HonestInputs): Rational {
  const read = exactReader(arithmetic);
  const honest = ids.filter((id) => !liars.includes(id));
  return spread(honest.map((id) => read(inputs[id]) ?? ZERO));
}

export type HonestInputs = Pick<AgreementPlan, 'ids' | 'liars' | 'inputs' | 'arithmetic'>;
