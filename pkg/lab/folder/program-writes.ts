/** Looks after the files that an external program writes. */
import type { Verdict } from '../../checkers/check.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';
import type { RunPlan } from '../../experiment/plan.ts';
import { ExternalProgram } from '../../user-code/programs/program.ts';

/** It names no file, so that a sweep or search shows it only once. */
const RERUN_WARNING =
  'Your program writes a file, but the simulator runs it more than once, so rows can be repeated or overwritten. Record measurements with emit instead, or set protocol.twice: false (and faults.random.forMs, with random faults). A failed run is always repeated.';

const RESTART_WARNING =
  'Your program writes a file, and the simulator restarts a node by running its script again in the same process. The code after the first run() then executes last, so it can overwrite newer data. Record measurements with emit instead, or use --engine tcp.';

export function externalProgramOf(config: ExperimentConfig): readonly string[] | undefined {
  return config.experiment === 'protocol' ? config.protocol.program : undefined;
}

/** Warns if the run that has just ended was repeated, had restarts, or is about to be replayed, and its program writes a file. */
export function rerunWarnings(
  { config, hadPilot, schedule }: RunPlan,
  verdict: Verdict,
  copies = copiesOf(config),
): readonly string[] {
  if (config.experiment !== 'protocol') return [];
  const isRerun = config.protocol.twice || hadPilot === true || verdict === 'fail';
  const warnings = [
    ...(isRerun ? [RERUN_WARNING] : []),
    ...(schedule.some(({ action }) => action.kind === 'restart') ? [RESTART_WARNING] : []),
  ];
  return warnings.length > 0 && copies.some((copy) => copy.hasWrittenFile()) ? warnings : [];
}

/**
 * Lets a single run's program finish its files, and returns the warnings about them.
 * @param isLastRun If more runs may follow, a program keeps running for them, and only flushes its files.
 */
export function finishProgramFiles(
  plan: RunPlan,
  verdict: Verdict,
  isLastRun: boolean,
): readonly string[] {
  const command = externalProgramOf(plan.config);
  if (command === undefined) return [];
  const copies = copiesOf(plan.config);
  const killed = isLastRun ? ExternalProgram.endNodes(command) : [];
  if (!isLastRun) for (const copy of ExternalProgram.copiesOf(command)) copy.flushFiles();
  return [...killed, ...rerunWarnings(plan, verdict, copies)];
}

function copiesOf(config: ExperimentConfig): readonly ExternalProgram[] {
  const command = externalProgramOf(config);
  return command === undefined || config.engine === 'tcp' ? [] : ExternalProgram.nodesOf(command);
}
