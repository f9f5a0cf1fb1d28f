/**
 * Runs over TCP whose nodes are children of the test's own process. A command costs half a second of processor time
 * more: it is for tests of exit codes, signals and texts.
 */
import type { AgreementResult as Result } from '../../../pkg/kinds/agreement/result.ts';
import { run, type ExperimentInput, type RunOptions } from '../../../pkg/lab/index.ts';

/**
 * @param experiment The fields of the experiment, or the path of its file.
 * @param out A folder that does not exist yet; result, trace and logs are there afterwards.
 */
export async function tcpRun(
  experiment: object | string,
  out: string,
  options: Omit<RunOptions, 'engine' | 'out'> = {},
): Promise<Result> {
  const given = experiment as ExperimentInput | string;
  // What other kinds of experiments have in their results, tests look up by name.
  return (await run(given, { ...options, engine: 'tcp', out })) as Result;
}
