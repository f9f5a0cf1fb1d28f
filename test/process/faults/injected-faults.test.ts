/** Faults that are injected during a run must take effect and be saved as part of the experiment. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../pkg/core/ids.ts';
import { configOf, loadConfig } from '../../../pkg/config/load.ts';
import { engineFor } from '../../../pkg/lab/engine-for.ts';
import type { RunControl } from '../../../pkg/lab/run-control.ts';
import { RunFolder } from '../../../pkg/lab/folder/run-folder.ts';
import { runExperiment } from '../../../pkg/lab/run.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { everyNth, longIf } from '../../support/effort.ts';
import { fiveNodes } from '../../support/processes/lab-process.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import type { Result } from '../../../pkg/experiment/experiment.ts';
import { applyFaultRequest, parseFaultRequest } from '../../../pkg/lab/faults/injected-faults.ts';
import { run as runFile } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { planRun } from '../../../pkg/lab/planner.ts';

const [N1, N2, N3] = [nodeId('n1'), nodeId('n2'), nodeId('n3')];

describe('faults injected during a run', () => {
  const folder = temporaryFolders();

  /** @param react Receives each trace record, and may inject faults. */
  async function run(
    experiment: object,
    react: (record: TraceRecord, faults: RunControl) => void,
  ): Promise<{ readonly result: Result; readonly path: string }> {
    const config = configOf(experiment, { folder: '.' });
    const out = RunFolder.create(join(folder(), 'run'), config.name);
    let control: RunControl | undefined;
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
        void faults.inject({ kind: 'partition', direction: 'both' }, [N1, N2]);
        void faults.inject({ kind: 'pause' }, [N3]);
      } else if (kind === 'fault' && node === 'master') {
        queueMicrotask(() => void faults.heal());
      }
    });

    expect(result.verdict, result.cause).to.equal('pass');
    const { schedule } = loadConfig({ file: join(path, 'config.yaml') }).faults;
    expect(schedule.map(({ fault }) => fault)).to.deep.equal(['partition', 'pause']);
    expect(schedule[0]).to.deep.include({ nodes: [N1, N2], direction: 'both' });
    expect(schedule[0]).to.have.property('forMs').above(0);
    expect(result.config.faults.schedule).to.deep.equal(schedule);
  });

  const inline = inlineProtocols();
  const experiments: Record<string, () => object> = {
    agreement: () => ({
      experiment: 'agreement',
      nodes: { count: 5 },
      agreement: { f: 2, rule: 'mean', stop: { after: 6 } },
      network: { delayMs: { min: 30, max: 60 }, resendMs: 20 },
    }),
    gossip: () => ({
      experiment: 'gossip',
      nodes: { count: 4 },
      gossip: { mode: 'push-pull', messages: { count: 10, perSecond: 10, from: ['n1'] } },
    }),
    // The check reads the states of crashed nodes, which a killed process can't report at the end.
    'a custom protocol': () =>
      inline(
        `export default {
          state: () => ({ heard: 0 }),
          start: (node) => node.after(20, 'beat'),
          timer(node) { node.broadcast('beat'); node.after(20, 'beat'); },
          message(node) { node.emit('heard'); if (++node.state.heard === 100) node.decide(1); },
          checks: { counts: ({ nodes }) => nodes.every(({ state }) => state.heard >= 0) },
        };`,
        { nodes: { count: 3 }, protocol: { f: 1 } },
      ),
  };
  for (const [row, [name, experiment]] of Object.entries(experiments).entries())
    for (const [column, fault] of ['crash', 'restart', 'pause', 'partition'].entries()) {
      everyNth(5, row + 2 * column)(
        `pass ${name} after the ${fault} and heal buttons, as the same schedule does`,
        async () => {
          const counts = { n2: 0, others: 0 };
          const { result, path } = await run(
            { ...experiment(), engine: 'tcp' },
            ({ node }, faults) => {
              const click = (body: object) =>
                queueMicrotask(() => void applyFaultRequest(parseFaultRequest(body, [N2]), faults));
              if (node === N2 && ++counts.n2 === 2) click({ fault, nodes: [N2] });
              if (node !== N2 && counts.n2 >= 2 && ++counts.others === 10) click({ fault: 'heal' });
            },
          );

          const scheduled = await runFile(join(path, 'config.yaml'), { engine: 'sim' });
          expect(result.config.faults.schedule.map((entry) => entry.fault)).to.deep.equal([fault]);
          expect([result.verdict, scheduled.verdict], JSON.stringify(result.checks)).to.deep.equal([
            'pass',
            'pass',
          ]);
        },
      );
    }

  const random = { crashes: 2, restarts: 0, partitions: 0, pauses: 0, fromMs: 200, forMs: 100 };
  for (const faults of [{ crash: { probability: 0.02 } }, { random }])
    longIf('random' in faults)(
      `replace a crash from faults.${Object.keys(faults)[0]}, in the run and in its stored experiment`,
      async () => {
        const experiment = {
          ...experiments['agreement']!(),
          agreement: { f: 2, rule: 'mean', stop: { after: 25 } },
          faults,
        };
        const { setup, schedule } = planRun(configOf(experiment, { folder: '.' }), 1);
        const drawn = [
          ...setup.plan.crashes.map(({ node }) => node),
          ...schedule.flatMap(({ nodes }) => nodes),
        ];
        const victim = setup.plan.ids.find((id) => !drawn.includes(id))!;
        expect(drawn).to.have.lengthOf(2);

        const { result, path } = await run(experiment, ({ node, seq }, control) => {
          if (node === victim && seq === 0) void control.inject({ kind: 'crash' }, [victim]);
        });

        for (const each of [result, await runFile(join(path, 'config.yaml'), { engine: 'sim' })]) {
          expect(each).to.include({ verdict: 'pass' }).and.not.have.property('outsideModel');
          expect(each.exercised!.faults.crash).to.deep.equal({
            planned: 2,
            began: 2,
            effective: 2,
          });
        }
      },
    );

  it('mark the result as outsideModel when they exceed the fault budget', async () => {
    const few = fiveNodes({
      agreement: { model: 'sync-crash', f: 0, epsilon: 0.001, stop: 'master' },
      network: { roundMs: 200 },
    });
    let isDead = false;
    const { result, path } = await run(few, ({ kind }, faults) => {
      if (kind !== 'round' || isDead) return;
      isDead = true;
      void faults.inject({ kind: 'crash' }, [N1]);
    });

    expect(result).to.have.property('outsideModel').that.is.a('string');
    const { faults } = loadConfig({ file: join(path, 'config.yaml') });
    expect(faults).to.have.property('allowOverBudget', true);
  });

  it("replace the victim's own planned crash in the stored experiment", async () => {
    const faults = { plan: [{ node: 'n1', afterSends: 1000 }] };
    const { result } = await run(
      { ...experiments['agreement']!(), faults },
      ({ node, seq }, control) => {
        if (node === N1 && seq === 0) void control.inject({ kind: 'crash' }, [N1]);
      },
    );
    expect(result.verdict).to.equal('pass');
    expect(result.config.faults.schedule).to.have.lengthOf(1);
  });
});
