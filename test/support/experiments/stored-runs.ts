/** Creates run folders from simulated experiments. */
import { join } from 'node:path';
import { loadConfig } from '../../../pkg/config/load.ts';
import { StoredRun } from '../../../pkg/lab/stored/stored-run.ts';
import { RunFolder } from '../../../pkg/lab/folder/run-folder.ts';
import { runExperiment } from '../../../pkg/lab/run.ts';
import { simEngine } from '../../../pkg/lab/sim/simulate.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';

export async function store(
  config: ExperimentConfig,
  seed: number,
  folder: string,
): Promise<StoredRun> {
  const run = RunFolder.create(join(folder, 'run'), config.name);
  await runExperiment({
    config,
    seed,
    folder: run,
    engine: simEngine({ fast: true }),
    observe: () => {},
    signal: new AbortController().signal,
    log: () => {},
  }).finally(() => run.release());
  return StoredRun.open(join(folder, 'run'));
}

/** @param fields The experiment as an object. */
export function configOf(fields: object): ExperimentConfig {
  const data = { engine: 'sim', trace: { level: 'full' }, ...fields };
  return loadConfig({ file: 'test.yaml', text: JSON.stringify(data) });
}

/** Agreement among four nodes, where one restarts and another is temporarily partitioned. */
export const AGREEMENT = {
  experiment: 'agreement',
  nodes: { count: 4, inputs: [0, 0.3, 0.6, 1] },
  agreement: { model: 'async-crash', f: 1, epsilon: 0.001, stop: 'rounds' },
  network: { delayMs: { min: 1, max: 9 }, duplicate: 0.2 },
  faults: {
    schedule: [
      { fault: 'restart', nodes: ['n2'], atMs: 10, forMs: 5 },
      { fault: 'partition', nodes: ['n4'], atMs: 20, forMs: 15 },
    ],
  },
};

/** A gossip experiment that spreads six rumors among five nodes. */
export const GOSSIP = {
  experiment: 'gossip',
  nodes: { count: 5 },
  gossip: { messages: { count: 6, perSecond: 50 } },
  membership: {},
  forMs: 2000,
};
