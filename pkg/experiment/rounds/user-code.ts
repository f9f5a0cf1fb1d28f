/** Finds and rewrites the files of a custom rule and a custom attacker. */
import type { PathChange } from '../kind.ts';
import { type RoundsExperiment, roundsSectionOf } from './settings.ts';
import { withStrategyFile } from '../schema/nodes.ts';
import type { RoundPlan } from '../../algorithms/agreement/plan.ts';
import { tryRead } from '../../core/errors.ts';
import { bundle } from '../user-code/bundle.ts';
import type { ValueFunction } from '../../user-code/rules/value-function.ts';

/** The names under which the user's code is saved in the run folder. */
const [RULE_FILE, ATTACKER_FILE] = ['rule.js', 'attacker.js'];

export const ATTACKER_FIELD = 'faults.liars.strategy.file';

export function withCodePaths<C extends RoundsExperiment>(config: C, change: PathChange): C {
  const [name, section] = [config.experiment, roundsSectionOf(config)];
  const { rule } = section;
  const placed =
    typeof rule === 'string'
      ? rule
      : { ...rule, file: change(rule.file, { field: `${name}.rule.file` }) };
  return withStrategyFile({ ...config, [name]: { ...section, rule: placed } }, (file) =>
    change(file, { field: ATTACKER_FIELD }),
  );
}

export function codeFilesOf({ code, attacker }: RoundPlan):
  | {
      readonly files: Readonly<Record<string, string>>;
      readonly withLocalPaths: <C extends RoundsExperiment>(config: C) => C;
    }
  | undefined {
  if ((code ?? attacker) === undefined) return undefined;
  return {
    files: {
      ...(code !== undefined && { [RULE_FILE]: code }),
      ...(attacker && { [ATTACKER_FILE]: attacker.code }),
    },
    withLocalPaths: (config) =>
      withCodePaths(
        config,
        (_, { field }) => `./${field === ATTACKER_FIELD ? ATTACKER_FILE : RULE_FILE}`,
      ),
  };
}

/** Says which arguments a rule or an attacker in Python gets. */
export function argumentNotes(
  experiment: RoundsExperiment,
  load: (noun: 'rule' | 'attacker', code: string, file: string) => ValueFunction,
): readonly string[] {
  const notes: string[] = [];
  withCodePaths(experiment, (file, { field }) => {
    const noun = field === ATTACKER_FIELD ? 'attacker' : 'rule';
    // Planning the run reports any errors.
    const note = tryRead(() => load(noun, bundle(file, field), file).argumentsText);
    if (note !== undefined) notes.push(note);
    return file;
  });
  return notes;
}

export function withCode<P extends RoundPlan>(plan: P, change: (code: string) => string): P {
  return {
    ...plan,
    ...(plan.code !== undefined && { code: change(plan.code) }),
    ...(plan.attacker && { attacker: { ...plan.attacker, code: change(plan.attacker.code) } }),
  };
}
