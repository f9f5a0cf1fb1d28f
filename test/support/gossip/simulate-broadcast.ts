/** Runs broadcast experiments in the simulator. */
import { loadConfig } from '../../../pkg/config/load.ts';
import type { BroadcastConfig } from '../../../pkg/kinds/broadcast/schema.ts';
import type { BroadcastResult } from '../../../pkg/kinds/broadcast/result.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { simulateResult } from '../experiments/simulate-result.ts';

/** @param fields The experiment as an object. It's serialized as JSON, which is valid YAML. */
export function broadcastConfig(fields: object): BroadcastConfig {
  const text = JSON.stringify({ experiment: 'broadcast', engine: 'sim', ...fields });
  const config = loadConfig({ file: 'test.yaml', text });
  if (config.experiment !== 'broadcast') throw new Error('expected a broadcast experiment');
  return config;
}

export async function simulateBroadcast(
  fields: object,
  seed = 1,
): Promise<{ readonly result: BroadcastResult; readonly records: readonly TraceRecord[] }> {
  const { result, records } = await simulateResult(broadcastConfig(fields), seed);
  if (result.experiment !== 'broadcast') throw new Error('expected a broadcast result');
  return { result, records };
}
