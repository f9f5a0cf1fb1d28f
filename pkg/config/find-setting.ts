/** Looks up a setting by the name that a user typed. */
import { allSettings } from './settings.ts';
import { suggest } from './suggest.ts';

/** Returns the setting's name in `allSettings()`. A list index can be any number, or can be left out. */
export function findSetting(typed: string): string | undefined {
  const names = [...allSettings().keys()];
  const path = typed.replaceAll(/\[\d*\]/g, '[]');
  return (
    names.find((name) => name === path) ??
    names.find((name) => plainName(name) === plainName(path)) ??
    sweptSetting(path)
  );
}

/**
 * Returns `; did you mean ...?` for a name that's mistyped, or '' if nothing is close.
 * @param others Other names to consider, such as commands.
 */
export function suggestSetting(typed: string, others: readonly string[]): string {
  return suggest(plainName(typed), [...others, ...plainNames()]);
}

/** Lists the settings that a name without its section could be, such as `network.delayMs` for `delayMs`. */
export function settingsEndingIn(typed: string): readonly string[] {
  const ending = `.${plainName(typed).toLowerCase()}`;
  return plainNames().filter((name) => `.${name.toLowerCase()}`.endsWith(ending));
}

/** Of the settings that share a key, picks the shallowest one that isn't specific to one kind of experiment. */
export function mostGeneralSetting(names: readonly string[]): string | undefined {
  if (names.length === 1) return names[0];
  const [first, second] = shallowestSettings(names.filter(isGeneral));
  return second === undefined ? first : undefined;
}

function isGeneral(name: string): boolean {
  const definitions = allSettings().get(findSetting(name) ?? '') ?? [];
  return new Set(definitions.map(({ kind }) => kind)).size > 1;
}

export function shallowestSettings(names: readonly string[]): readonly string[] {
  const depth = Math.min(...names.map(depthOf));
  return [...new Set(names)].filter((name) => depthOf(name) === depth);
}

export const depthOf = (name: string): number => name.split('.').length;

const plainNames = (): string[] => [...new Set([...allSettings().keys()].map(plainName))];

/** Resolves a path inside a sweep, such as `sweep.nodes.count.step`, whose key is itself a setting's path. */
function sweptSetting(path: string): string | undefined {
  const [, key, part = ''] = /^sweep\.(.+?)(\.(?:from|to|step))?$/.exec(path) ?? [];
  return key !== undefined && findSetting(key) !== undefined ? `sweep.*${part}` : undefined;
}

function plainName(name: string): string {
  return name.replaceAll(/\[\d*\]|\.\*(?=\.)/g, '');
}
