/** Compares a case's verdicts with those of its variants, and reports every difference. */
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'chai';
import { REPO_ROOT } from '../repository.ts';
import { formatOutcome, outcomeOf, saveSubject, type Outcome } from './outcome.ts';
import { loadSubject, nameOf, type Case, type Subject } from './subject.ts';
import { applyChanges, chooseChanges, type Variant } from './variant.ts';

/**
 * Asserts that the case has its known verdict, and that its variants for seeds 1 through `seeds` have the same
 * verdicts.
 * @param newFolder Returns an empty temporary folder.
 */
export async function expectSameVerdicts(
  known: Case,
  seeds: number,
  newFolder: () => string,
): Promise<void> {
  const judge = (subject: Subject): Promise<Outcome> =>
    outcomeOf(subject, known.checker, newFolder());
  const original = loadSubject(known);
  const before = await judge(original);
  const problems: string[] = [];
  if (!isKnownVerdict(known, before)) {
    const heading = `The original should be ${known.verdict}, but is ${formatOutcome(before)}.`;
    problems.push([heading, ...before.reasons, keep(known, original, 'original')].join('\n  '));
  }

  const differs = (variant: Variant, after: Outcome): boolean =>
    // If the variant adds a fault, require only that the same check still fails, because the fault can affect other
    // checks, such as `accounting`.
    variant.addsFault
      ? !isKnownVerdict(known, after)
      : after.verdict !== before.verdict || !isDeepStrictEqual(after.checks, before.checks);

  for (let seed = 1; seed <= seeds; seed++) {
    let variant = applyChanges(known, original, seed, chooseChanges(known, original, seed));
    let after = await judge(variant);
    if (!differs(variant, after)) continue;
    // Shrink the variant by dropping each change that isn't needed to reproduce the difference, so that the report
    // points to the cause.
    for (const change of variant.changes) {
      const others = variant.changes.filter((other) => other !== change);
      if (others.length === 0) break;
      const smaller = applyChanges(known, original, seed, others);
      const outcome = await judge(smaller);
      if (differs(smaller, outcome)) [variant, after] = [smaller, outcome];
    }
    const lines = [
      `Seed ${seed} ${variant.descriptions.join('; ')}.`,
      `Before: ${formatOutcome(before)}`,
      `After:  ${formatOutcome(after)}`,
      ...after.reasons,
      keep(known, variant, `seed-${seed}`),
    ];
    problems.push(lines.join('\n  '));
  }
  if (problems.length > 0)
    expect.fail(`Wrong or changed verdicts for ${nameOf(known)}:\n\n${problems.join('\n\n')}\n`);
}

function isKnownVerdict({ verdict, check }: Case, outcome: Outcome): boolean {
  return outcome.verdict === verdict && (check === undefined || outcome.checks[check] === 'fail');
}

/**
 * Saves an experiment and its source code in a folder that outlasts the tests, and returns instructions for running it.
 */
function keep(known: Case, subject: Subject, label: string): string {
  const folder = join('runs/metamorphic', nameOf(known).replaceAll(/\W+/g, '-'), label);
  saveSubject(subject, join(REPO_ROOT, folder));
  const command = known.checker === 'sim' ? 'run' : 'explore';
  return `See the files in ${folder}, or run: node cmd/murmuration.js ${command} --config ${folder}/experiment.yaml`;
}
