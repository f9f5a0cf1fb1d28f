/** Rules on the strategies of liars and schedulers, and on the crash ladder. */
import { ALGORITHMS } from '../../../algorithms/agreement/models/registry.ts';
import { schedulerOf } from '../../../faults/adversaries/plan.ts';
import { LIARS } from '../../../faults/adversaries/registry.ts';
import { hasNode, honestIds, nodeCount } from '../../../experiment/schema/nodes.ts';
import { noSuchNode } from '../../../experiment/schema/rules/nodes.ts';
import type { ConfigRule } from '../../../experiment/schema/rules/rule.ts';
import { type AgreementExperiment, schedulerConfigOf } from '../schema.ts';
import { whyLiarUnusable, whySchedulerUnusable } from '../usable-adversaries.ts';

/** The strategies of liars and schedulers that treat the high and the low side differently. */
const SIDED: readonly string[] = [
  'split-brain',
  'withhold-and-split',
  'fringe',
  'broadcast-split',
  'slow-side',
  'withhold',
  'core-split',
];

export const adversaryRules: readonly ConfigRule<AgreementExperiment>[] = [
  {
    doc:
      '`faults.liars.strategy` is one that the model allows: `forged-sender`, `broadcast-split` and ' +
      '`witness-lies` need reliable broadcast, `graph-cut` a graph that it can cut, and ' +
      '`withhold-and-split` an asynchronous model.',
    reads: ['agreement.model', 'faults.liars'],
    check({ agreement: { model }, faults: { liars } }, refuse) {
      const reason = liars && whyLiarUnusable(liars.strategy, model);
      if (reason !== undefined) refuse('faults.liars.strategy', reason);
    },
  },
  {
    reads: ['faults.liars'],
    check({ faults: { liars } }, refuse) {
      if (liars?.lastRound === undefined || liars.strategy === 'silent-after') return;
      refuse(
        'faults.liars.lastRound',
        `${liars.strategy} does not use lastRound; use silent-after, or leave it out`,
      );
    },
  },
  {
    doc:
      '`faults.scheduler` needs an asynchronous model, and `core-split` one with reports of what was delivered. ' +
      '`withhold-and-split` brings its own scheduler, `withhold`; `own-side` allows none.',
    reads: ['agreement.model', 'faults.liars', 'faults.scheduler'],
    check({ agreement: { model }, faults: { liars, scheduler } }, refuse) {
      if (scheduler === undefined) return;
      const field = 'faults.scheduler.strategy';
      const reason = whySchedulerUnusable(scheduler.strategy, model);
      const implied = schedulerOf(liars?.strategy);
      if (reason !== undefined) refuse(field, reason);
      else if (liars !== undefined && LIARS[liars.strategy].sides === 'everyone') {
        refuse(
          field,
          `${liars.strategy} splits all nodes into sides, but a scheduler splits only the honest ones; leave one of them out`,
        );
      } else if (implied !== undefined && scheduler.strategy !== implied) {
        refuse(field, `${liars?.strategy} needs the scheduler ${implied}`);
      }
    },
  },
  {
    // `faults.scheduler.node` names a node with `slow-node`, and only then.
    reads: ['nodes', 'faults.scheduler'],
    check(experiment, refuse) {
      const { strategy, node } = experiment.faults.scheduler ?? {};
      const field = 'faults.scheduler.node';
      if (strategy !== 'slow-node') {
        if (node !== undefined) refuse(field, `${strategy} applies to all nodes; leave it out`);
      } else if (node === undefined) refuse(field, 'slow-node needs the name of a node');
      else if (!hasNode(experiment, node)) refuse(field, noSuchNode(experiment));
    },
  },
  {
    doc:
      '`faults.highSide` leaves an honest node for the lower group, and is for these strategies: ' +
      `${SIDED.map((name) => `\`${name}\``).join(', ')}.`,
    reads: ['nodes', 'faults.liars', 'faults.scheduler', 'faults.highSide'],
    check(experiment, refuse) {
      const { highSide, liars } = experiment.faults;
      if (highSide === undefined) return;
      const strategies = [liars?.strategy, schedulerConfigOf(experiment)?.strategy];
      const honest = honestIds(experiment).length;
      if (!strategies.some((name) => SIDED.includes(name ?? ''))) {
        refuse('faults.highSide', 'no strategy of this experiment uses highSide; remove it');
      } else if (highSide >= honest) {
        refuse(
          'faults.highSide',
          `of ${honest} honest nodes, at least one must be on the low side`,
        );
      }
    },
  },
  {
    doc:
      '`faults.crash.ladder` needs the model `sync-crash`, fewer crashes than nodes, and no ' +
      '`faults.crash.probability`.',
    reads: ['nodes', 'agreement.model', 'faults.crash'],
    check(experiment, refuse) {
      const { ladder, probability } = experiment.faults.crash;
      if (ladder === undefined) return;
      const { model } = experiment.agreement;
      const crashes = ladder.reduce((sum, count) => sum + count, 0);
      const n = nodeCount(experiment);
      if (ALGORITHMS[model].factorByCrashes !== true) {
        refuse('faults.crash.ladder', `a crash ladder needs the model sync-crash, not ${model}`);
      } else if (crashes >= n) {
        refuse('faults.crash.ladder', `${crashes} crashes leave none of the ${n} nodes`);
      } else if (probability > 0) {
        refuse(
          'faults.crash.probability',
          'use either crash.probability or crash.ladder, not both',
        );
      }
    },
  },
];
