/** Runs the master in virtual time with scripted nodes, and asserts the invariants that every run must satisfy. */
import { setImmediate } from 'node:timers/promises';
import { expect } from 'chai';
import { configOf } from '../../../pkg/config/load.ts';
import { MASTER, millis, type Millis } from '../../../pkg/core/ids.ts';
import type { RunPlan } from '../../../pkg/experiment/plan.ts';
import { traceHeader, type RunOutcome } from '../../../pkg/lab/engine.ts';
import type { RunClock } from '../../../pkg/lab/master/environment.ts';
import { Master } from '../../../pkg/lab/master/master.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { FakeClock } from '../fakes.ts';
import { ScriptedNodes } from './scripted-nodes.ts';
import { faultsOf } from '../../../pkg/experiment/schema/nodes.ts';
import { randomCrashesOf } from '../../../pkg/experiment/crashes.ts';
import type { RunControl } from '../../../pkg/lab/run-control.ts';
import type { NodeProgram } from '../../../pkg/experiment/node-program.ts';
import { loadProgram } from '../../../pkg/kinds/node-programs.ts';
import { runExperiment } from '../../../pkg/lab/run.ts';
import { HostedNodes } from './hosted-nodes.ts';
import { assertInjectable } from '../../../pkg/lab/faults/injected-faults.ts';

/** An action that a test performs `atMs` milliseconds after the master is created. */
export type Intervention = readonly [
  atMs: number,
  act: (nodes: ScriptedNodes, master: Master, machine: VirtualMachine) => unknown,
];

/** A callback that the run waits for. */
type VirtualDuring = (
  control: RunControl,
  nodes: ScriptedNodes,
  wait: (ms: number) => Promise<void>,
) => Promise<void>;

export interface VirtualRun extends RunOutcome {
  readonly nodes: ScriptedNodes;
  readonly records: readonly TraceRecord[];
  /** The crashes (`gone n1`) and restarts (`back n1`), in order. An unplanned crash has a trailing `!`. */
  readonly fates: readonly string[];
  /** When the experiment started, when the master started shutting it down, and when cleanup finished. */
  readonly times: { running?: number; ending?: number; over?: number };
}

class VirtualRunClock implements RunClock {
  readonly time = new FakeClock();
  epochMs = 0;

  startAt(epochMs: number): void {
    this.epochMs = epochMs;
  }

  now(): Millis {
    return millis(this.time.now() - this.epochMs);
  }

  after(delay: Millis, callback: () => void): () => void {
    return this.time.after(delay, callback);
  }
}

/** The simulated machine that hosts the whole run. */
class VirtualMachine {
  /** The live view's controls. */
  faults: RunControl | undefined;
  readonly listeners = new Set<() => void>();
  readonly #time: FakeClock;
  #cpuMs = 0;

  constructor(time: FakeClock) {
    this.#time = time;
  }

  readonly cpuMs = (): number => this.#cpuMs;

  readonly onContinue = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };

  /** Freezes everything for `ms`, to simulate Ctrl-Z, system sleep, or a long computation in the master. */
  stall(ms: number, cause: 'stop' | 'sleep' | 'work'): void {
    this.#time.suspend(ms);
    if (cause === 'work') this.#cpuMs += ms;
    if (cause === 'stop') for (const listener of this.listeners) listener();
  }
}

/** Plans agreement among 2f + 1 nodes (at least three). The run ends when every node has decided. */
export function agreementPlan(f: number, fields: object = {}): RunPlan {
  const count = Math.max(3, 2 * f + 1);
  const nodes = { count, inputs: Array.from({ length: count }, (_, i) => i) };
  const experiment = {
    experiment: 'agreement',
    nodes,
    agreement: { f, stop: 'rounds' },
    ...fields,
  };
  return planRun(configOf(experiment, { folder: '.' }), 1);
}

/** Runs and checks an experiment as the live view does, with nodes that run its algorithm. */
export async function hostedRun(
  experiment: object,
  seed: number,
  ...interventions: readonly Intervention[]
) {
  let run!: VirtualRun;
  const { result } = await runExperiment({
    config: configOf(experiment, { folder: '.' }),
    seed,
    signal: new AbortController().signal,
    log: () => undefined,
    observe: () => undefined,
    control: () => undefined,
    async engine(plan, { observe }) {
      run = await virtualRun({ ...plan, program: await loadProgram(plan.setup) }, ...interventions);
      for (const record of run.records) observe({ kind: 'record', record });
      return run;
    },
  });
  return { ...run, result };
}

export async function virtualRun(
  {
    byHand = false,
    program,
    during,
    ...plan
  }: RunPlan & {
    readonly byHand?: boolean;
    readonly program?: NodeProgram;
    readonly during?: VirtualDuring;
  },
  ...interventions: readonly Intervention[]
): Promise<VirtualRun> {
  const clock = new VirtualRunClock();
  const [records, times]: [TraceRecord[], VirtualRun['times']] = [[], {}];
  const machine = new VirtualMachine(clock.time);
  let nodes!: ScriptedNodes;
  const master = await Master.listen(
    {
      ...plan,
      ...UNUSED_NETWORK,
      limits: plan.config.network,
      header: traceHeader(plan, 'wall'),
      allowOverBudget: faultsOf(plan.config).allowOverBudget === true,
      randomCrashes: randomCrashesOf(plan),
      control(faults) {
        machine.faults = faults;
        return during?.(
          faults,
          nodes,
          (ms) => new Promise((wake) => clock.after(millis(ms), wake)),
        );
      },
      checkInjected: (injected) => assertInjectable(plan, injected),
      start: { by: byHand ? 'hand' : 'master' },
      log: () => undefined,
      observe(event) {
        if (event.kind === 'record') records.push(event.record);
        if (event.kind === 'running' || event.kind === 'ending')
          times[event.kind] = clock.time.now();
      },
    },
    {
      clock,
      process: machine,
      createGroup: (events) =>
        (nodes = program
          ? new HostedNodes(clock, events, plan.setup, program)
          : new ScriptedNodes(clock, events, !byHand)),
    },
  );
  const cancels = interventions.map(([atMs, act]) =>
    clock.after(millis(atMs), () => act(nodes, master, machine)),
  );
  const outcome = await drive(master.run(), clock.time);
  times.over = clock.time.now();
  for (const cancel of cancels) cancel();
  const fates = records
    .filter(({ kind }) => kind === 'gone' || kind === 'back')
    .map(({ kind, id, planned }) => `${kind} ${id as string}${planned === false ? '!' : ''}`);
  const run = { ...outcome, nodes, records, fates, times };
  expect(machine.listeners.size, 'signal listeners').to.equal(0);
  await expectTidyEnd(run, clock.time);
  return run;
}

const UNUSED_NETWORK = { ip: '', port: 0, run: '', secret: '', security: 'off' } as const;

/** Runs the master to completion, advancing the clock only when the master is idle. */
async function drive(running: Promise<RunOutcome>, time: FakeClock): Promise<RunOutcome> {
  for (;;) {
    const outcome = await Promise.race([running, setImmediate(undefined)]);
    if (outcome !== undefined) return outcome;
    if (!time.runNext()) throw new Error('the master waits, and nothing can wake it');
  }
}

async function expectTidyEnd(
  { nodes, records, orderly }: VirtualRun,
  time: FakeClock,
): Promise<void> {
  await setImmediate();
  expect(time.pending, 'timers that keep the process alive').to.equal(0);
  expect(nodes.misuses).to.deep.equal([]);
  const own = records.filter(({ node }) => node === MASTER);
  expect(own[0]).to.include({ kind: 'run' });
  expect(own.at(-1)).to.include({ kind: 'end', orderly });
  const writers = new Map<string, number>();
  for (const { node, seq } of records) {
    expect(seq, `the next record of ${node}`).to.equal(writers.get(node) ?? 0);
    writers.set(node, seq + 1);
  }
}
