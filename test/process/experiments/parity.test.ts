/** Replays TCP runs without a network. The same deliveries must produce the same values and decisions. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe } from 'mocha';
import type { AgreementPlan } from '../../../pkg/algorithms/agreement/plan.ts';
import { MASTER } from '../../../pkg/core/ids.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { longIf, quickOrLong } from '../../support/effort.ts';
import { readTrace } from '../../support/processes/lab-process.ts';
import { factsByNode, replay } from '../../support/experiments/replay.ts';
import { tcpRun } from '../../support/processes/tcp-run.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const INPUTS = [0.3, 0.4, 0.5, 0.9, 0.1, 0.75, 0.2];

const nodes = (count: number) => ({ count, inputs: INPUTS.slice(0, count) });
const crash = (afterSends: number) => ({ plan: [{ node: 'n2', afterSends }] });

/**
 * Each case has a description, the record kinds that must appear in its trace to show that the scenario occurred, and
 * the experiment.
 */
const CASES: readonly (readonly [name: string, occurs: readonly string[], experiment: object])[] = [
  [
    'async-crash with exact arithmetic, duplicates, reordering, and a crash',
    ['crash'],
    {
      nodes: nodes(5),
      agreement: { rule: 'select', f: 2, stop: 'rounds', epsilon: 0.01, arithmetic: 'rational' },
      network: { delayMs: { min: 0, max: 15 }, duplicate: 0.2, reorder: 0.2 },
      faults: crash(6),
    },
  ],
  [
    'async-crash with "stop: master"',
    ['crash'],
    {
      nodes: nodes(5),
      agreement: { rule: 'mean', f: 1, epsilon: 0.001 },
      network: { delayMs: { mean: 4 } },
      faults: crash(9),
    },
  ],
  [
    'async-crash with "stop: local"',
    [],
    {
      nodes: nodes(7),
      agreement: { rule: 'midpoint', f: 2, stop: 'local', epsilon: 0.01 },
      network: { delayMs: { min: 0, max: 10 } },
    },
  ],
  [
    'sync-crash when a crash makes a round time out',
    ['crash', 'missing'],
    {
      nodes: nodes(4),
      agreement: { model: 'sync-crash', rule: 'mean', f: 1, stop: 'rounds', epsilon: 0.001 },
      network: { delayMs: 2, roundMs: 400 },
      faults: crash(4),
    },
  ],
];

function planOf(records: readonly TraceRecord[]): AgreementPlan {
  const header = records.find(({ node, kind }) => node === MASTER && kind === 'run');
  return header?.['plan'] as unknown as AgreementPlan;
}

const SEEDS = quickOrLong([1], [1, 2]);

describe('replaying a TCP run in delivery order', () => {
  const folder = temporaryFolders();

  /** Runs an experiment over TCP, with real processes. @returns its trace. */
  async function runOverTcp(experiment: object, seed: number): Promise<readonly TraceRecord[]> {
    const out = join(folder(), 'run');
    const trace = { level: 'full' };
    await tcpRun({ experiment: 'agreement', trace, ...experiment }, out, { seed });
    return readTrace(out);
  }

  for (const [name, occurs, experiment] of CASES) {
    for (const seed of SEEDS) {
      longIf(name.includes('stop: local'))(
        `reproduces each node's trace for ${name} (seed ${seed})`,
        async () => {
          const records = await runOverTcp(experiment, seed);
          const plan = planOf(records);
          const recorded = factsByNode(plan, records);
          const replayed = replay(plan, recorded);
          for (const id of plan.ids) expect(replayed.get(id), id).to.deep.equal(recorded.get(id));
          const kinds = [...recorded.values()].flat().map(({ kind }) => kind);
          expect(kinds).to.include.members(['round', 'decide', 'send', 'receive', ...occurs]);
          // As a control, check that a replay with a different averaging rule diverges from the recording.
          const rule = plan.rule === 'mean' ? 'midpoint' : 'mean';
          expect(replay({ ...plan, rule }, recorded)).not.to.deep.equal(recorded);
        },
      );
    }
  }
});
