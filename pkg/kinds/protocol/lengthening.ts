/** Gives a fixed run more time after a search's faults. See `lab/search/longer-run.ts`. */
import { randomFaultsOf } from '../../experiment/random-faults.ts';
import { TIME_MS_MAX } from '../../experiment/schema/sections/values.ts';
import { hasFinalChecks } from './checks/user-checks.ts';
import type { ProtocolConfig } from './schema.ts';

export function hasAimedFaultsAndFinalChecks(config: ProtocolConfig): boolean {
  return (
    config.protocol.forMs !== undefined &&
    randomFaultsOf(config)?.aim !== undefined &&
    hasFinalChecks(config.protocol)
  );
}

/** Leaves the whole of `forMs` after the faults. Uses a multiple of it, because the user chose when the run is quiet. */
export function lengthened(config: ProtocolConfig, healMs: number): ProtocolConfig {
  const { protocol, master } = config;
  const { forMs = Infinity, sendsMax } = protocol;
  const times = 1 + Math.ceil(healMs / forMs);
  const longer = (ms: number): number => Math.min(TIME_MS_MAX, times * ms);
  return {
    ...config,
    protocol: {
      ...protocol,
      forMs: longer(forMs),
      ...(sendsMax !== undefined && { sendsMax: times * sendsMax }),
    },
    master: { ...master, runMs: longer(master.runMs) },
  };
}
