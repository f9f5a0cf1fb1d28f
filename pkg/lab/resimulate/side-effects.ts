/**
 * Keeps the simulations that accompany a run from repeating a program's side effects, such as writing its
 * measurements to a file. JavaScript handlers can't have any, and Python runs under `sitecustomize.py`.
 * Anything else needs the user's permission.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import type { RunPlan } from '../../experiment/plan.ts';
import { packageFile } from '../../runtime/files.ts';
import { ExternalProgram } from '../../user-code/programs/program.ts';
import { withTemporaryFolder } from '../folder/temporary-folder.ts';
import { pythonInterpreterOf } from '../../user-code/programs/python-command.ts';

/** `skipped` is a clause that says why there was no simulation, and names the setting. */
export type Guarded<T> =
  | { readonly value: T; readonly skipped?: undefined }
  | { readonly value?: undefined; readonly skipped: string };

const PROBE_MS = 10_000;

/** Calls `simulate` with a plan that's safe to run, if there is one. */
export async function withoutSideEffects<T>(
  run: RunPlan,
  simulate: (safe: RunPlan) => Promise<T>,
): Promise<Guarded<T>> {
  const { config, setup } = run;
  const { plan } = setup;
  if (!('protocol' in config && 'program' in plan)) return { value: await simulate(run) };
  const [{ resimulate }, { program }] = [config.protocol, plan];
  if (program === undefined || resimulate === true) return { value: await simulate(run) };
  if (resimulate === false) return { skipped: TURNED_OFF };
  const interpreter = pythonInterpreterOf(program);
  if (interpreter === undefined) return unsafe('could have side effects');
  return withTemporaryFolder(async (folder) => {
    // The guard can't be in the temporary folder, because a program that starts slowly may outlast the simulation.
    const [guard, marker] = [packageFile('#lib/sitecustomize.py'), join(folder, 'blocked')];
    writeFileSync(marker, '');
    const path = [dirname(guard), process.env['PYTHONPATH']].filter(Boolean).join(delimiter);
    const env = [
      `PYTHONPATH=${path}`,
      'PYTHONDONTWRITEBYTECODE=1',
      `MURMURATION_BLOCKED=${marker}`,
    ];
    // Options such as -I keep Python from loading the guard, and we have to know that before the program starts.
    const probe = spawnSync('env', [...env, ...interpreter, guard], {
      stdio: 'ignore',
      timeout: PROBE_MS,
    });
    if (probe.status !== 0)
      return unsafe("runs in a Python that can't be watched for side effects");
    const guarded = ['env', ...env, ...program];
    const value = await simulate({
      ...run,
      config: { ...config, protocol: { ...config.protocol, program: guarded } },
      setup: { ...setup, plan: { ...plan, program: guarded, reusesProgram: true } },
    }).finally(() => killCopies(guarded));
    const [effect = ''] = readFileSync(marker, 'utf8').split('\n', 1);
    return effect === '' ? { value } : unsafe(effect);
  });
}

/** A guarded program doesn't get to exit, because what it writes then would count against a finished simulation. */
export function killCopies(guarded: readonly string[]): void {
  for (const program of ExternalProgram.copiesOf(guarded)) program.kill();
}

export const TURNED_OFF = 'protocol.resimulate is false';

function unsafe(reason: string): { readonly skipped: string } {
  return {
    skipped: `your program ${reason} (if it's safe to run again, set protocol.resimulate: true)`,
  };
}
