/** Saves simulated runs with all their output, and reproduces them from the saved files. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { loadConfig } from '../../../pkg/config/load.ts';
import { RunFolder } from '../../../pkg/lab/folder/run-folder.ts';
import { runExperiment, type RunReport } from '../../../pkg/lab/run.ts';
import { simEngine } from '../../../pkg/lab/sim/simulate.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import type { ExperimentConfig, ExperimentPlan } from '../../../pkg/experiment/experiment.ts';
import { resolveRun } from '../../../pkg/lab/resolve.ts';
import { withPlottedStates } from '../../../pkg/lab/report/recorded-states.ts';

const LEFT = ['trace.jsonl', 'config.yaml', 'result.json'];

export interface SavedSimulation extends RunReport {
  readonly plan: ExperimentPlan;
  readonly records: readonly TraceRecord[];
  readonly folder: string;
}

/** @param folder Where to save the run. This path must not exist yet. */
export async function simulateAndSave(
  config: ExperimentConfig,
  seed: number,
  folder: string,
  { fast = false } = {},
): Promise<SavedSimulation> {
  const records: TraceRecord[] = [];
  const run = RunFolder.create(folder, 'run');
  const report = await runExperiment({
    config,
    seed,
    folder: run,
    engine: simEngine({ fast }),
    observe: (event) => {
      if (event.kind === 'record') records.push(event.record);
    },
    signal: new AbortController().signal,
    log: () => {},
  }).finally(() => run.release());
  return {
    ...report,
    plan: withPlottedStates(await resolveRun(config, seed)).setup.plan,
    records,
    folder,
  };
}

/** Asserts that a run folder's config.yaml is enough to reproduce the run byte for byte. */
export async function expectReproducible({ folder, result }: SavedSimulation): Promise<void> {
  const resolved = loadConfig({ file: join(folder, 'config.yaml') });
  expect(resolved.seed).to.equal(result.seed);
  const again = await simulateAndSave(resolved, result.seed, `${folder}-again`);
  for (const name of LEFT) {
    const [text, other] = [folder, again.folder].map((of) => readFileSync(join(of, name), 'utf8'));
    if (text === other) continue;
    // Compare only the first line that differs, because a failed comparison of whole files would print megabytes.
    const [lines = [], others = []] = [text, other].map((whole) => whole?.split('\n'));
    const at = lines.findIndex((line, place) => line !== others[place]);
    expect(others[at], `line ${at + 1} of ${name}`).to.equal(lines[at]);
    expect(others.length, name).to.equal(lines.length);
  }
}
