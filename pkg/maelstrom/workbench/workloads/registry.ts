/** The registry of all workloads. */
import {
  broadcastWorkload,
  gCounterWorkload,
  pnCounterWorkload,
  echoWorkload,
  gSetWorkload,
  uniqueIdsWorkload,
} from './basic.ts';
import { kafkaWorkload } from './kafka.ts';
import { linKvWorkload } from './lin-kv.ts';
import { listAppendWorkload, rwRegisterWorkload } from './txn.ts';
import type { Workload } from './workload.ts';

export const WORKLOADS: readonly Workload[] = [
  echoWorkload,
  uniqueIdsWorkload,
  broadcastWorkload,
  gSetWorkload,
  gCounterWorkload,
  pnCounterWorkload,
  linKvWorkload,
  listAppendWorkload,
  rwRegisterWorkload,
  kafkaWorkload,
];

export function findWorkload(name: string): Workload | undefined {
  return WORKLOADS.find((workload) => workload.name === name);
}
