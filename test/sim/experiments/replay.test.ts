/** A run folder's `config.yaml` captures all of the run's inputs, so it reproduces the run exactly. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { expectReproducible, simulateAndSave } from '../../support/experiments/kept-runs.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { experimentOf } from '../../support/experiments/simulate.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';

describe('a run replayed from its folder', () => {
  const folder = temporaryFolders();

  /** Asserts that a run replays exactly, and returns the original run's folder. */
  async function expectSame(config: ExperimentConfig, seed: number): Promise<string> {
    const run = await simulateAndSave(config, seed, join(folder(), 'run'));
    await expectReproducible(run);
    return run.folder;
  }

  it("uses the folder's copy of the user's code instead of the original file", async () => {
    const file = join(REPO_ROOT, 'test/fixtures/gossip-mode/spec.mjs');
    const text = JSON.stringify({
      experiment: 'gossip',
      nodes: { count: 5 },
      gossip: { mode: { file }, fanOut: 2 },
    });
    const left = await expectSame(loadConfig({ file: 'x.yaml', text }), 3);
    expect(readFileSync(join(left, 'config.yaml'), 'utf8')).to.include('file: ./mode.js');
  });

  it("matches the original run in a model that doesn't allow crashes", async () => {
    const agreement = { model: 'sync-mixed', rule: 'midpoint', f: 1 };
    await expectSame(experimentOf({ nodes: { count: 4, inputs: [0, 1, 2, 3] }, agreement }), 1);
  });

  it('keeps its outside-model label even if the randomly chosen faults happen to stay within the fault budget', async () => {
    const partition = { fault: 'partition', nodes: 'one', atMs: 0 };
    const config = experimentOf({
      nodes: { count: 5, inputs: [0, 1, 2, 3, 4] },
      agreement: { f: 1, outsideModel: 'label' },
      faults: { schedule: [partition, { ...partition, nodes: 1 }] },
      master: { runMs: 2000 },
    });
    for (let seed = 0; seed < 10; seed++) await expectSame(config, seed);
  });
});
