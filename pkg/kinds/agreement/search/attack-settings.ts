/** The settings that go with any attack that a search picks. */
import { allToAll } from '../../../algorithms/agreement/models/algorithm.ts';
import { ALGORITHMS } from '../../../algorithms/agreement/models/registry.ts';
import { isSynchronous } from '../../../algorithms/agreement/protocol.ts';
import { delayBounds, usedDelays } from '../../../experiment/delays.ts';
import { TIME_MS_MAX } from '../../../experiment/schema/sections/values.ts';
import { LATENCY_MS } from '../../../sim/latency.ts';
import { DELAYS_PER_ROUND } from '../defaults.ts';
import { type AgreementConfig, settingOf } from '../schema.ts';

/** A held message takes this many times as long as a slow ordinary one, so that its round is over when it arrives. */
const HOLD_FACTOR = 10;

export function holdMsFor(config: AgreementConfig): number {
  const delay = usedDelays(config);
  const slowMs =
    typeof delay === 'object' && 'mean' in delay ? 2 * delay.mean : delayBounds(delay).max;
  const heldMs = HOLD_FACTOR * (slowMs + (config.network.latencyMs ?? LATENCY_MS));
  return Math.min(TIME_MS_MAX, Math.max(1, Math.ceil(heldMs)));
}

/** Raises the time limit if waiting for held or missing messages could use it up. */
export function timeLimitFor(config: AgreementConfig, holdMs = 0): { runMs: number } | undefined {
  const { agreement, master, network } = config;
  if (isSynchronous(agreement)) {
    const runMs = Math.min(TIME_MS_MAX, (agreement.maxRounds + 2) * network.roundMs);
    return runMs > master.runMs ? { runMs } : undefined;
  }
  const setting = settingOf(config);
  const hasPhases = ALGORITHMS[agreement.model].messagesPerRound(setting) > allToAll(setting);
  const neededMs = agreement.maxRounds * holdMs * (hasPhases ? DELAYS_PER_ROUND : 1);
  if (2 * neededMs <= master.runMs) return undefined;
  return { runMs: Math.min(TIME_MS_MAX, master.runMs + 2 * neededMs) };
}

/** Writes a section's fields as `--set` arguments. */
export function assignments(
  section: string,
  fields: object | false | undefined,
): readonly string[] {
  return Object.entries(fields || {}).map(([key, value]) => `${section}.${key}=${value}`);
}
