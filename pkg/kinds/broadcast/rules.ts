/** Validation rules that involve more than one setting in a broadcast experiment. */
import { hasNode } from '../../experiment/schema/nodes.ts';
import { noSuchNode } from '../../experiment/schema/rules/nodes.ts';
import type { ConfigRule } from '../../experiment/schema/rules/rule.ts';
import { checkTimedSchedule } from '../../experiment/schema/rules/schedule.ts';
import { type BroadcastExperiment, OPERATIONS_MAX } from './schema.ts';

/** The maximum time from the final reads to the end of the run. */
export const FINAL_READS_MS = 2000;

export const broadcastRules: readonly ConfigRule<BroadcastExperiment>[] = [
  {
    doc: 'A run can have at most 100,000 operations (`rate` times the `loadMs` duration).',
    reads: ['broadcast'],
    check({ broadcast: { rate, loadMs } }, refuse) {
      if ((rate * loadMs) / 1000 <= OPERATIONS_MAX) return;
      refuse(
        'broadcast.rate',
        `A rate of ${rate}/s for ${loadMs} ms exceeds the limit of ${OPERATIONS_MAX} operations. Lower broadcast.rate or broadcast.loadMs.`,
      );
    },
  },
  {
    doc: "Entries in `faults.schedule` must be triggered by time (`atMs`) and can't use `nodes: f`.",
    reads: ['faults.schedule'],
    check: checkTimedSchedule,
  },
  {
    reads: ['nodes', 'faults.plan'],
    check(experiment, refuse) {
      for (const [i, { node }] of (experiment.faults.plan ?? []).entries()) {
        if (!hasNode(experiment, node))
          refuse(['faults', 'plan', i, 'node'], noSuchNode(experiment));
      }
    },
  },
  {
    doc: '`master.runMs` must exceed the sum of `loadMs` and `recoveryMs` by more than 2 s.',
    reads: ['broadcast', 'master.runMs'],
    check({ broadcast, master }, refuse) {
      const durationMs = broadcastNeededMs({ broadcast });
      if (durationMs < master.runMs) return;
      refuse(
        'master.runMs',
        `must be greater than ${durationMs} ms to leave time for all client requests`,
      );
    },
  },
];

export function broadcastNeededMs({ broadcast }: Pick<BroadcastExperiment, 'broadcast'>): number {
  return broadcast.loadMs + broadcast.recoveryMs + FINAL_READS_MS;
}
