/** Breaks valid experiments one setting at a time, and then follows each fix that the errors suggest. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { configOf } from '../../../pkg/config/load.ts';
import { setAt } from '../../../pkg/config/overrides.ts';
import { ConfigError, type ConfigIssue } from '../../../pkg/core/errors.ts';
import { suggestedChanges, type Change } from '../../support/experiments/advice.ts';
import { BASE_EXPERIMENTS } from '../../support/experiments/base-experiments.ts';
import { otherValues, settingsOf, type Setting } from '../../support/experiments/schema-walk.ts';
import { everyNth, quickOrLong } from '../../support/effort.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const LIAR = { liars: { nodes: 1, strategy: 'split-brain' } };

function vectors(section: object, faults: object = {}): object {
  const inputs = { uniform: { dimension: 2, min: 0, max: 1 } };
  return {
    experiment: 'vectors',
    engine: 'sim',
    nodes: { count: 8 },
    vectors: { inputs, ...section },
    faults,
  };
}

const BASES = {
  ...BASE_EXPERIMENTS,
  'vectors with three crashes': vectors({ rule: 'mid-extremes', f: 3 }),
  'vectors in the hull with a Byzantine node': vectors({ rule: 'safe-area', f: 1 }, LIAR),
};

function changed(experiment: unknown, change: Change): unknown {
  return Object.entries(change).reduce((data, [path, value]) => {
    const result = setAt(data, path, value);
    return 'value' in result ? result.value : expect.fail(result.problem);
  }, experiment);
}

function issuesOf(experiment: unknown): readonly ConfigIssue[] {
  try {
    configOf(experiment, { folder: REPO_ROOT });
    return [];
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return error.issues;
  }
}

/**
 * Returns replacement values to try for a setting: other values from the schema, plus common mistakes such as
 * percentages, large counts, and typos.
 */
function mistakes(setting: Setting): readonly unknown[] {
  const { value } = setting;
  const others = otherValues(setting);
  if (typeof value === 'number') return [...others, 0, 3, 5];
  return typeof value === 'string' && others.length > 0 ? [...others, `${value}x`] : others;
}

describe('the fix that a configuration error suggests @slow', () => {
  let followed = 0;

  for (const [row, [name, base]] of Object.entries(BASES).entries()) {
    everyNth(3, row)(
      `resolves the error without causing another, starting from the "${name}" experiment`,
      () => {
        const settings = settingsOf(configOf(base, { folder: REPO_ROOT }));
        const failures = new Map<string, string>();
        for (const setting of settings)
          for (const value of mistakes(setting)) {
            const broken = changed(base, { [setting.path]: value });
            const issues = issuesOf(broken);
            for (const issue of issues)
              for (const change of suggestedChanges(issue, [setting, ...settings])) {
                followed++;
                // Allow new errors after correcting a percentage or setting `outsideModel: label`, because either fix can
                // reveal problems that weren't checked before.
                const mayReveal =
                  Object.values(change).includes('label') || issue.message.includes('%');
                const [left] = issuesOf(changed(broken, change)).filter(
                  ({ path, message }) =>
                    message === issue.message ||
                    !(mayReveal || issues.some((other) => other.path === path)),
                );
                if (left !== undefined)
                  failures.set(
                    issue.message,
                    `With ${setting.path}=${JSON.stringify(value)}: ${issue.message} After ${JSON.stringify(change)}: ${left.path}: ${left.message}`,
                  );
              }
          }
        expect([...failures.values()]).to.deep.equal([]);
      },
    );
  }

  it('is applied and checked in hundreds of cases across this suite', () => {
    expect(followed).to.be.above(quickOrLong(500, 1500));
  });
});
