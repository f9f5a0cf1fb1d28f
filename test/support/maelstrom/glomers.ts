/** Runs our Gossip Glomers solutions in a Maelstrom session in virtual time, and collects the results. */
import { expect } from 'chai';
import { GLOMERS } from '../../../pkg/maelstrom/glomers/registry.ts';
import type { Program } from '../../../pkg/maelstrom/node/node.ts';
import { runVirtual } from '../../../pkg/maelstrom/virtual-nodes.ts';
import { checkAvailability } from '../../../pkg/maelstrom/workbench/results.ts';
import { countInvocations } from '../../../pkg/maelstrom/workbench/checkers/net.ts';
import type { OperationHistory } from '../../../pkg/maelstrom/workbench/history.ts';
import type { MessageJournal } from '../../../pkg/maelstrom/workbench/journal.ts';
import type { TestSettings } from '../../../pkg/maelstrom/workbench/settings.ts';
import { findWorkload } from '../../../pkg/maelstrom/workbench/workloads/registry.ts';

export interface GlomerRun {
  readonly history: OperationHistory;
  readonly journal: MessageJournal;
  /** The result from the workload's checker. */
  readonly result: Readonly<Record<string, unknown>>;
  /** The number of messages among nodes and services, as Maelstrom counts them. */
  readonly serverMessages: number;
  readonly messagesPerOp: number;
  readonly dropped: number;
  readonly totallyAvailable: boolean;
  readonly logged: readonly unknown[];
}

export const SETTINGS: Omit<TestSettings, 'nodes' | 'concurrency' | 'workload'> = {
  timeLimitMs: 6000,
  rate: 50,
  latency: { mean: 20, distribution: 'constant' },
  nemesis: [],
  nemesisIntervalMs: 1000,
  recoveryMs: 10_000,
  topology: 'grid',
  availability: undefined,
  consistencyModels: ['read-committed'],
  keyCount: 10,
  maxTxnLength: 4,
  maxWritesPerKey: 16,
  seed: 1,
};

export function glomer(name: string, variant: string): Program {
  const program = GLOMERS.get(name)?.get(variant);
  if (program === undefined) throw new Error(`there is no ${name} of variant ${variant}`);
  return program;
}

/** @param settings Overrides the defaults. `nodes` is the node count, and `workersPerNode` defaults to 1. */
export function runGlomer(
  program: Program,
  {
    workload: workloadName,
    nodes: count = 5,
    workersPerNode = 1,
    ...settings
  }: Partial<Omit<TestSettings, 'nodes' | 'concurrency'>> & {
    readonly workload: string;
    readonly nodes?: number;
    readonly workersPerNode?: number;
  },
): GlomerRun {
  const workload = findWorkload(workloadName);
  if (workload === undefined) throw new Error(`there is no workload ${workloadName}`);
  const all: TestSettings = {
    ...SETTINGS,
    ...settings,
    workload: workloadName,
    nodes: Array.from({ length: count }, (_, index) => `n${index}`),
    concurrency: workersPerNode * count,
  };
  const { session, nodes } = runVirtual(program, all, workload);
  expect(session.outcome).to.deep.equal({ kind: 'completed' });
  const { history } = session.history;
  const { servers, dropped } = session.recorder.statistics(countInvocations(history));
  return {
    history,
    journal: session.recorder.journal(),
    result: workload.check(history, all),
    serverMessages: numberIn(servers, 'msg-count'),
    messagesPerOp: numberIn(servers, 'msgs-per-op'),
    dropped: Object.values(asRecord(dropped)).reduce<number>((sum, n) => sum + Number(n), 0),
    totallyAvailable: checkAvailability(history, 'total')['valid?'] === true,
    logged: nodes.logged,
  };
}

/**
 * Returns the median or maximum of Maelstrom's `stable-latencies` (how long a value takes to appear in all reads), in
 * milliseconds.
 */
export function stableLatency({ result }: GlomerRun, quantile: '0.5' | '1'): number {
  return numberIn(result['stable-latencies'], quantile);
}

export function numberIn(value: unknown, key: string): number {
  const found = asRecord(value)[key];
  if (typeof found !== 'number') throw new Error(`no number "${key}" in ${JSON.stringify(value)}`);
  return found;
}

function asRecord(value: unknown): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) throw new Error(`no object: ${String(value)}`);
  return value as Readonly<Record<string, unknown>>;
}
