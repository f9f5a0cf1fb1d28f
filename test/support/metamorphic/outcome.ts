/**
 * Saves an experiment and its source code to a folder, runs it in the simulator or the model checker, and collects its
 * verdicts.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { errorText } from '../../../pkg/core/errors.ts';
import { explore, run, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { SOURCE_FILE, type Checker, type Subject } from './subject.ts';

/**
 * The model checker's state limit. It's several times what the largest case needs, but low enough that a variant with a
 * state explosion fails quickly.
 */
const STATES_MAX = 20_000;

export interface Outcome {
  /** The overall verdict, or `error` if Murmuration threw. */
  readonly verdict: string;
  /** The verdict of each check. The model checker reports only the violated check. */
  readonly checks: Readonly<Record<string, string>>;
  /**
   * Murmuration's explanations for verdicts other than "pass". They appear in failure messages, but aren't compared.
   */
  readonly reasons: readonly string[];
}

export function saveSubject({ experiment, source }: Subject, folder: string): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'experiment.yaml'), stringify(experiment));
  if (source !== undefined) writeFileSync(join(folder, SOURCE_FILE), source);
}

export async function outcomeOf(
  subject: Subject,
  checker: Checker,
  folder: string,
): Promise<Outcome> {
  saveSubject(subject, folder);
  const experiment = subject.experiment as ExperimentInput;
  try {
    return checker === 'sim' ? await simulate(experiment, folder) : modelCheck(experiment, folder);
  } catch (error) {
    return { verdict: 'error', checks: {}, reasons: [errorText(error)] };
  }
}

export function formatOutcome({ verdict, checks }: Outcome): string {
  const each = Object.entries(checks).map(([name, own]) => `${name}: ${own}`);
  return each.length === 0 ? verdict : `${verdict} (${each.join(', ')})`;
}

async function simulate(experiment: ExperimentInput, baseFolder: string): Promise<Outcome> {
  const { verdict, checks } = await run(experiment, { baseFolder });
  return {
    verdict,
    checks: Object.fromEntries(checks.map((check) => [check.name, check.verdict])),
    reasons: checks.filter((check) => check.verdict !== 'pass').map(({ detail }) => detail),
  };
}

function modelCheck(experiment: ExperimentInput, baseFolder: string): Outcome {
  const { verdict, violation, leftOut, stoppedBy } = explore(experiment, {
    baseFolder,
    states: STATES_MAX,
  });
  if (violation === undefined) {
    const reasons = stoppedBy === undefined ? leftOut : [`Stopped by: ${stoppedBy}`, ...leftOut];
    return { verdict, checks: {}, reasons };
  }
  // Parse the check's name from the start of the violation's text, because there's no separate field for it.
  const [check = ''] = violation.text.split(':');
  return { verdict, checks: { [check]: 'fail' }, reasons: [violation.text] };
}
