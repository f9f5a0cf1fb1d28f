/** Generates adds and reads in equal shares, and after recovery one last read per thread. */
import type { Random } from '../../../core/random.ts';
import type { Invocation, WorkloadPlan } from '../workloads/workload.ts';
import { eachThread, mix } from './generator.ts';

export function addAndRead(add: () => Invocation, random: Random): WorkloadPlan {
  return {
    main: mix([add, () => ({ f: 'read', value: null })], random),
    final: eachThread({ f: 'read', value: null, final: true }),
  };
}
