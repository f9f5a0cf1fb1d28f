/** `sync-mixed`: `agreement.mixed` divides f among kinds of faults, and no node crashes. */
import { faultMixOf } from '../../../algorithms/agreement/models/synchronous.ts';
import { LIARS } from '../../../faults/adversaries/registry.ts';
import { liarIds } from '../../../experiment/schema/nodes.ts';
import { scheduledCrashes } from '../../../experiment/schema/schedule-entry.ts';
import { settingOf } from '../schema.ts';
import { PLAIN, type ModelSupport } from './model.ts';

export const syncMixedSupport: ModelSupport = {
  ...PLAIN,
  field: 'mixed',
  drawField(f, random) {
    const asymmetric = random.integer(f + 1);
    const symmetric = random.integer(f - asymmetric + 1);
    return { asymmetric, symmetric, benign: f - asymmetric - symmetric };
  },
  rules: [
    {
      reads: ['agreement.mixed', 'agreement.f'],
      check({ agreement: { f, mixed } }, refuse) {
        if (mixed === undefined) return;
        const sum = mixed.asymmetric + mixed.symmetric + mixed.benign;
        if (sum !== f)
          refuse('agreement.mixed', `the kinds add up to ${sum}, but agreement.f is ${f}`);
      },
    },
    {
      doc:
        'In `sync-mixed` no node crashes, and `agreement.mixed` allows as many liars of their kind: asymmetric, unless ' +
        'the strategy sends all nodes the same lie (symmetric) or nothing (benign).',
      reads: ['nodes', 'agreement.mixed', 'faults.liars', 'faults.plan', 'faults.schedule'],
      check(experiment, refuse) {
        const { plan, crash, liars } = experiment.faults;
        const noCrashes = 'sync-mixed has no crash faults; use faults.liars.strategy: silent';
        // A plan, even an empty one, overrides `faults.crash`.
        if (plan !== undefined) {
          if (plan.length > 0) refuse.withoutValue('faults.plan', noCrashes);
        } else if (crash.probability > 0 || crash.ladder !== undefined) {
          refuse.withoutValue('faults.crash', noCrashes);
        }
        if (scheduledCrashes(experiment) > 0) refuse.withoutValue('faults.schedule', noCrashes);
        if (liars === undefined) return;
        const { asymmetric, symmetric, benign } = faultMixOf(settingOf(experiment));
        const kind = LIARS[liars.strategy].symmetry ?? 'asymmetric';
        // A weaker kind of fault may use the budget of a stronger kind, as it does no more harm.
        const most = {
          asymmetric,
          symmetric: asymmetric + symmetric,
          benign: asymmetric + symmetric + benign,
        }[kind];
        const count = liarIds(experiment).length;
        if (count <= most) return;
        refuse.withoutValue(
          'faults.liars',
          `${liars.strategy} is ${kind}: at most ${most}, not ${count}`,
        );
      },
    },
  ],
};
