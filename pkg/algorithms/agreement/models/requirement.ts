/** Summarizes how many nodes a model requires, using the same check as validation. */
import { checkResilience } from '../bounds/resilience.ts';
import type { Algorithm } from './algorithm.ts';
import type { RuleName, StopKind } from '../plan.ts';
import { groupBy } from '../../../core/maps.ts';
import { joinWords } from '../../../core/wording.ts';

/** Returns the requirement with default settings, and then any exceptions, as in `n > 2f (n > 3f with stop: local)`. */
export function modelRequirementText({ model, rules, stops, onGraph }: Algorithm): string {
  // The formula doesn't depend on the values of n and f.
  const formula = (rule: RuleName, stop: StopKind): string =>
    checkResilience({ model, rule, n: 1, f: 0 }, stop).rule;
  const usual = formula(rules[0], 'master');
  const exceptionsFor = (
    setting: string,
    groups: Iterable<[string, readonly string[]]>,
  ): string[] =>
    [...groups]
      .filter(([other]) => other !== usual)
      .map(([other, values]) => `${other} with ${setting}: ${joinWords(values, 'or')}`);
  const exceptions = [
    ...exceptionsFor(
      'rule',
      groupBy(rules, (rule) => formula(rule, 'master')),
    ),
    ...exceptionsFor(
      'stop',
      groupBy(stops, (stop) => formula(rules[0], stop)),
    ),
    ...(onGraph === true ? ['on the complete graph; any other graph must tolerate f faults'] : []),
  ];
  return exceptions.length === 0 ? usual : `${usual} (${exceptions.join('; ')})`;
}
