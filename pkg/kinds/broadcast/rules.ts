/** The rules that span several fields of a broadcast experiment. */
import { hasNode } from '../../experiment/schema/nodes.ts';
import { noSuchNode } from '../../experiment/schema/rules/nodes.ts';
import type { ConfigRule } from '../../experiment/schema/rules/rule.ts';
import { checkTimedSchedule } from '../../experiment/schema/rules/schedule.ts';
import { type BroadcastExperiment, OPERATIONS_MAX } from './schema.ts';

/** The run ends at the latest this long after the final reads. */
export const FINAL_READS_MS = 2000;

export const broadcastRules: readonly ConfigRule<BroadcastExperiment>[] = [
  {
    doc: 'There are at most 100000 operations: `rate` times `loadMs`.',
    reads: ['broadcast'],
    check({ broadcast: { rate, loadMs } }, refuse) {
      if ((rate * loadMs) / 1000 <= OPERATIONS_MAX) return;
      refuse(
        'broadcast.rate',
        `${rate}/s for ${loadMs} ms are more than ${OPERATIONS_MAX} operations; lower rate or loadMs`,
      );
    },
  },
  {
    doc: 'An entry of `faults.schedule` begins with `atMs`, and its nodes are not `f`.',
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
    doc: '`loadMs`, `recoveryMs` and 2 s are within `master.runMs`.',
    reads: ['broadcast', 'master.runMs'],
    check({ broadcast, master }, refuse) {
      const durationMs = broadcast.loadMs + broadcast.recoveryMs + FINAL_READS_MS;
      if (durationMs < master.runMs) return;
      refuse('master.runMs', `the client requests take ${durationMs} ms; give the run more time`);
    },
  },
];
