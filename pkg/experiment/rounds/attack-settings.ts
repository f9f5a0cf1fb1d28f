/** The settings that go with any attack that a search picks. */
import type { ConfigRule } from '../schema/rules/rule.ts';
import { allToAll } from '../../algorithms/agreement/models/algorithm.ts';
import { ALGORITHMS } from '../../algorithms/agreement/models/registry.ts';
import { isSynchronous } from '../../algorithms/agreement/protocol.ts';
import { delayBounds, usedDelays } from '../delays.ts';
import { TIME_MS_MAX } from '../schema/sections/values.ts';
import { LATENCY_MS } from '../../sim/latency.ts';
import { type RoundsExperiment, roundsSectionOf, type RoundsKind } from './settings.ts';
import { nodeCount } from '../schema/nodes.ts';
import { DELAYS_PER_ROUND } from './timing-defaults.ts';
import type { UnknownRecord } from '../../core/json.ts';

/** A held message takes this many times as long as a slow ordinary one, so that its round is over when it arrives. */
const HOLD_FACTOR = 10;

export function holdMsFor(config: RoundsExperiment): number {
  const delay = usedDelays(config);
  const slowMs =
    typeof delay === 'object' && 'mean' in delay ? 2 * delay.mean : delayBounds(delay).max;
  const heldMs = HOLD_FACTOR * (slowMs + (config.network.latencyMs ?? LATENCY_MS));
  return Math.min(TIME_MS_MAX, Math.max(1, Math.ceil(heldMs)));
}

/** Raises the time limit if waiting for held or missing messages could use it up. */
export function timeLimitFor(config: RoundsExperiment, holdMs = 0): { runMs: number } | undefined {
  const [{ master, network }, { model, f, maxRounds }] = [config, roundsSectionOf(config)];
  if (isSynchronous({ model })) {
    const runMs = Math.min(TIME_MS_MAX, (maxRounds + 2) * network.roundMs);
    return runMs > master.runMs ? { runMs } : undefined;
  }
  const setting = { model, rule: 'own', n: nodeCount(config), f } as const;
  const hasPhases = ALGORITHMS[model].messagesPerRound(setting) > allToAll(setting);
  const neededMs = maxRounds * holdMs * (hasPhases ? DELAYS_PER_ROUND : 1);
  if (2 * neededMs <= master.runMs) return undefined;
  return { runMs: Math.min(TIME_MS_MAX, master.runMs + 2 * neededMs) };
}

/** Writes a section's fields as `--set` arguments. */
export function assignments(
  section: string,
  fields: object | false | undefined,
): readonly string[] {
  return Object.entries(fields || {}).map(([key, value]) => `${section}.${key}=${flowText(value)}`);
}

function flowText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowText).join(',')}]`;
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** The share of its attacks that the search for a worst case tries. An attack's cost grows with the square of n. */
export function effortFor(n: number, fullUpTo = 100): number {
  return Math.min(1, (fullUpTo / n) ** 2);
}

/** @param namedIn Returns the kind's own settings under `faults` that would conflict with the worst case. */
export function worstCaseRule<E extends RoundsExperiment>(
  kind: RoundsKind,
  namedIn: (experiment: E) => UnknownRecord,
): ConfigRule<E> {
  return {
    doc: '`faults.worstCase` chooses all of the faults.',
    reads: ['nodes', `${kind}.model`, `${kind}.f`, 'faults'],
    check(experiment, refuse) {
      const { worstCase = false, scheduler, plan, schedule, random } = experiment.faults;
      if (worstCase === false) return;
      if (nodeCount(experiment) < roundsSectionOf(experiment).f + 2)
        refuse('faults.worstCase', 'The worst case requires at least f + 2 nodes.');
      const named = { ...namedIn(experiment), schedule: schedule[0], scheduler, plan, random };
      for (const [name, value] of Object.entries(named))
        if (value !== undefined)
          refuse.withoutValue(
            `faults.${name}`,
            'faults.worstCase chooses the faults itself. Remove one of the two settings.',
          );
    },
  };
}
