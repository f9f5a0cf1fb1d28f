/** Faults that are injected during a run must take effect and be saved as part of the experiment. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../pkg/core/ids.ts';
import { configOf, loadConfig } from '../../../pkg/config/load.ts';
import { engineFor } from '../../../pkg/lab/engine-for.ts';
import type { FaultControl } from '../../../pkg/lab/fault-runner.ts';
import { RunFolder } from '../../../pkg/lab/run-folder.ts';
import { runExperiment } from '../../../pkg/lab/run.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { fiveNodes } from '../../support/processes/lab-process.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import type { Result } from '../../../pkg/experiment/experiment.ts';

const [N1, N2, N3] = [nodeId('n1'), nodeId('n2'), nodeId('n3')];

describe('faults injected during a run', () => {
  const folder = temporaryFolders();

  /** @param react Receives each trace record, and may inject faults. */
  async function run(
    experiment: object,
    react: (record: TraceRecord, faults: FaultControl) => void,
  ): Promise<{ readonly result: Result; readonly path: string }> {
    const config = configOf(experiment, { folder: '.' });
    const out = RunFolder.create(join(folder(), 'run'), config.name);
    let control: FaultControl | undefined;
    const { result } = await runExperiment({
      config,
      seed: 1,
      folder: out,
      engine: await engineFor(config, out.logs),
      control: (faults) => {
        control = faults;
      },
      observe: (event) => {
        if (event.kind === 'record' && control !== undefined) react(event.record, control);
      },
      signal: new AbortController().signal,
      log: () => {},
    });
    return { result, path: out.path };
  }

  it("are saved, with their timing, in the fault schedule in the run's config.yaml", async () => {
    let isCut = false;
    const { result, path } = await run(fiveNodes(), ({ kind, round, node }, faults) => {
      // The partitioned nodes can't make progress until the partition heals.
      if (kind === 'round' && round === 1 && !isCut) {
        isCut = true;
        faults.inject({ kind: 'partition', direction: 'both' }, [N1, N2]);
        faults.inject({ kind: 'pause' }, [N3]);
      } else if (kind === 'fault' && node === 'master') {
        queueMicrotask(() => faults.heal());
      }
    });

    expect(result.verdict, result.cause).to.equal('pass');
    const { schedule } = loadConfig({ file: join(path, 'config.yaml') }).faults;
    expect(schedule.map(({ fault }) => fault)).to.deep.equal(['partition', 'pause']);
    expect(schedule[0]).to.deep.include({ nodes: [N1, N2], direction: 'both' });
    expect(schedule[0]).to.have.property('forMs').above(0);
    expect(result.config.faults.schedule).to.deep.equal(schedule);
  });

  it('mark the result as outsideModel when they exceed the fault budget', async () => {
    const few = fiveNodes({
      agreement: { model: 'sync-crash', f: 0, epsilon: 0.001, stop: 'master' },
      network: { roundMs: 200 },
    });
    let isDead = false;
    const { result, path } = await run(few, ({ kind }, faults) => {
      if (kind !== 'round' || isDead) return;
      isDead = true;
      faults.inject({ kind: 'crash' }, [N1]);
    });

    expect(result).to.have.property('outsideModel').that.is.a('string');
    const { faults } = loadConfig({ file: join(path, 'config.yaml') });
    expect(faults).to.have.property('allowOverBudget', true);
  });
});
