/** Saves a subject to a folder, runs it in the simulator or the model checker, and collects its verdicts. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { errorText } from '../../../pkg/core/errors.ts';
import { explore, run, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { SOURCE_FILE, type Checker, type Subject } from './subject.ts';

/** Several times the size of the largest case, so that a change that multiplies the states fails quickly. */
const STATES_MAX = 20_000;

export interface Outcome {
  /** The overall verdict, or `error` if Murmuration threw. */
  readonly verdict: string;
  /** The verdict of each check. The model checker reports only the violated check. */
  readonly checks: Readonly<Record<string, string>>;
  /** Murmuration's explanations for anything but a pass. They're shown but never compared. */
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
  // A violation has no field for its check, but its text starts with the check's name.
  const [check = ''] = violation.text.split(':');
  return { verdict, checks: { [check]: 'fail' }, reasons: [violation.text] };
}
