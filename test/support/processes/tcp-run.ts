/**
 * Runs experiments over TCP, with the nodes as children of the test process. Spawning a command costs an extra half
 * second of CPU time, so do that only to test exit codes, signals, and terminal output.
 */
import type { AgreementResult as Result } from '../../../pkg/kinds/agreement/result.ts';
import { run, type ExperimentInput, type RunOptions } from '../../../pkg/lab/index.ts';

/**
 * @param experiment The experiment as an object, or the path to its file.
 * @param out The folder for the result, trace, and logs. It must not exist yet.
 */
export async function tcpRun(
  experiment: object | string,
  out: string,
  options: Omit<RunOptions, 'engine' | 'out'> = {},
): Promise<Result> {
  const given = experiment as ExperimentInput | string;
  // Cast to the agreement result type for convenience. Tests of other experiment kinds look up their result fields by
  // name.
  return (await run(given, { ...options, engine: 'tcp', out })) as Result;
}
