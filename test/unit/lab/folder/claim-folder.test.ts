import { copyFileSync, cpSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { configOf, loadConfig } from '../../../../pkg/config/load.ts';
import type { ExperimentConfig } from '../../../../pkg/experiment/experiment.ts';
import { claimRunFolder } from '../../../../pkg/lab/folder/claim-folder.ts';
import { RunFolder } from '../../../../pkg/lab/folder/run-folder.ts';
import { runExperiment } from '../../../../pkg/lab/run.ts';
import { simEngine } from '../../../../pkg/lab/sim/simulate.ts';
import { StoredRun } from '../../../../pkg/lab/stored/stored-run.ts';
import { expectMentions } from '../../../support/facts.ts';
import { REPO_ROOT } from '../../../support/repository.ts';
import { captureLabError } from '../../../support/values.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

const protocolWith = (invariant: string): string => `export default {
  state: () => ({ ticks: 0 }),
  start: (node) => node.after(1, 'tick'),
  timer: (node) => node.after(1, 'tick' + node.state.ticks++),
  invariants: { holds: () => ${invariant} },
};`;

describe('claimRunFolder', () => {
  const newFolder = temporaryFolders();

  /** Starts a long run, and interrupts it. */
  async function interruptedRun(invariant = 'true') {
    const project = newFolder();
    const [out, file] = [join(project, 'out'), join(project, 'mine.mjs')];
    writeFileSync(file, protocolWith(invariant));
    const experiment = (fields = {}) =>
      configOf(
        {
          experiment: 'protocol',
          engine: 'sim',
          protocol: { file, forMs: 100_000 },
          nodes: { count: 2 },
          ...fields,
        },
        { folder: project },
      );
    const folder = claimRunFolder(out, experiment());
    const interrupt = new AbortController();
    await runExperiment({
      config: experiment(),
      seed: 7,
      folder,
      engine: simEngine({ fast: true }),
      signal: interrupt.signal,
      log: () => {},
      observe: (event) => {
        if (event.kind === 'record' && event.record.at > 3) interrupt.abort('it was interrupted');
      },
    });
    folder.release();
    return { out, experiment };
  }

  it('moves an interrupted run into a subfolder, even for another experiment', async () => {
    const { out, experiment } = await interruptedRun();
    writeFileSync(join(out, 'slurm.out'), 'mine');
    claimRunFolder(out, experiment({ nodes: { count: 3 } })).release();
    expect(StoredRun.open(join(out, 'interrupted')).result.seed).to.equal(7);
    expect(readdirSync(out)).to.include('slurm.out').and.not.include('result.json');
  });

  it('refuses to replace an interrupted run that found a failure', async () => {
    const { out, experiment } = await interruptedRun('false');
    expectMentions(refusalOf(out, experiment()), 'result.json');
  });

  it('refuses to replace a run that ended early without being interrupted', async () => {
    const out = newFolder();
    const config = configOf(
      { experiment: 'gossip', gossip: {}, engine: 'sim', nodes: { count: 4 } },
      { folder: out },
    );
    const folder = claimRunFolder(out, config);
    const { result } = await runExperiment({
      config,
      seed: 7,
      folder,
      engine: () =>
        Promise.resolve({ cause: 'it timed out', orderly: false, startupMs: 0, runMs: 0 }),
      signal: new AbortController().signal,
      log: () => {},
      observe: () => {},
    });
    folder.release();
    expect(result.verdict).to.equal('unknown');
    expectMentions(refusalOf(out, config), 'result.json');
  });

  it('reuses a folder when the experiment is loaded from a copy of its config.yaml, but not from the original @slow', async () => {
    const { out } = await interruptedRun();
    const [source, file] = [join(out, 'config.yaml'), join(out, 'again.yaml')];
    expectMentions(refusalOf(out, loadConfig({ file: source }), { source }), 'config.yaml');
    copyFileSync(source, file);
    claimRunFolder(out, loadConfig({ file }), { source: file }).release();
    expect(readdirSync(out)).to.include.members(['again.yaml', 'protocol.js']);
  });

  it("doesn't let other commands use an interrupted run's folder", async () => {
    const { out } = await interruptedRun();
    expect(() => RunFolder.create(out, 'grades', { holds: 'grading' })).to.throw('result.json');
  });

  it('reuses the folder of an unfinished version 0.4 run', () => {
    const [stored, out] = [join(REPO_ROOT, 'test/fixtures/stored/0.4'), newFolder()];
    cpSync(join(stored, 'interrupted'), out, { recursive: true });
    claimRunFolder(out, loadConfig({ file: join(stored, 'slow.yaml') })).release();
    expect(readdirSync(join(out, 'interrupted'))).to.include('result.json');
  });
});

/** Tries to claim the folder and returns the error message. Also asserts that no file was added or removed. */
function refusalOf(out: string, config: ExperimentConfig, options = {}): string {
  const files = readdirSync(out, { recursive: true });
  const { message } = captureLabError(() => claimRunFolder(out, config, options));
  expect(readdirSync(out, { recursive: true })).to.deep.equal(files);
  return message;
}
