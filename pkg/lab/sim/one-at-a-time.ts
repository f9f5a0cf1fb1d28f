/**
 * Keeps simulations of external programs and Python rules from overlapping, as they would in `Promise.all`. They reuse
 * the same processes, so one run's events would reach another run's nodes.
 */
import { externalProgramOf } from '../../kinds/kind-lookup.ts';
import type { Engine } from '../engine.ts';
import { hasPython } from '../../user-code/rules/python-bundle.ts';

let previous: Promise<unknown> = Promise.resolve();

export function oneAtATime(engine: Engine): Engine {
  return (plan, context) => {
    if (externalProgramOf(plan.config) === undefined && !hasPython(plan.setup.plan))
      return engine(plan, context);
    const outcome = previous.then(() => engine(plan, context));
    previous = outcome.then(
      () => undefined,
      () => undefined,
    );
    return outcome;
  };
}
