/** Chooses the faults that the rows of a survey add. They come from the same lists as a search's `untried`. */
import type { FaultKind } from '../../experiment/common-result.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';
import { randomFaultsOf } from '../../experiment/random-faults.ts';
import { hasWaveTypes, WAVE_TYPES } from '../../experiment/schema/sections/random-faults.ts';
import type { Addition } from '../../experiment/search/kind-search.ts';
import { kindOf } from '../../kinds/kind-lookup.ts';
import { FAULT_KIND_INFO } from '../exercised/fault-kinds.ts';
import { untriedKinds } from '../exercised/gaps.ts';
import type { Totals } from '../exercised/tally.ts';

const SET = '--set ';

const randomSetting = (type: string): string => `faults.random.${type}=5`;

/** Lists the rows for an experiment whose runs had these totals. It's empty if the kind doesn't support surveys. */
export function additionsTo(config: ExperimentConfig, totals: Totals): readonly Addition[] {
  const { survey, faultSettings } = kindOf(config).search;
  if (survey === undefined) return [];
  const hints = faultSettings(config);
  const faults = untriedKinds(totals, [config]).map((kind) => additionOf(kind, hints[kind] ?? ''));
  const recovery = survey.recoverySettings(config);
  return [...faults, ...survey.additions(config)].map((addition) =>
    addition.isAlternative === true || addition.obstacle !== undefined
      ? addition
      : { ...addition, sets: [...addition.sets, ...recovery] },
  );
}

function additionOf(kind: FaultKind, hint: string): Addition {
  const { many: name, random } = FAULT_KIND_INFO[kind];
  if (!hint.startsWith(SET)) return { name, sets: [], obstacle: hint };
  // Few protocols are meant to withstand Byzantine nodes, so that's for the user to say.
  if (kind === 'lie') return { name, sets: [], obstacle: `add ${hint} to enable them` };
  const sets = [random === undefined ? hint.slice(SET.length) : randomSetting(random)];
  return { name, sets, ...(kind === 'twins' && { isAlternative: true }) };
}

/** Returns the `--set` arguments that combine these rows, in waves if that applies. */
export function combinedSettings(
  config: ExperimentConfig,
  additions: readonly Addition[],
): readonly string[] {
  const sets = new Set(additions.flatMap((it) => (it.isAlternative === true ? [] : it.sets)));
  const random = randomFaultsOf(config);
  const canWave = hasWaveTypes(random) || WAVE_TYPES.some((it) => sets.has(randomSetting(it)));
  return [...sets, ...(canWave && random?.waves === undefined ? ['faults.random.waves=true'] : [])];
}
