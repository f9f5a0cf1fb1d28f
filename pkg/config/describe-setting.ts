/** Describes a setting from its schema, in Markdown, for `help SETTING` and docs/reference/experiment-file.md. */
import { groupBy } from '../core/maps.ts';
import { valueText } from '../experiment/schema/problem.ts';
import { KIND_NAMES } from '../kinds/kind-lookup.ts';
import { acceptedByAny, acceptedValuesText, type SchemaNode } from './schema.ts';
import {
  allSettings,
  alternativesOf,
  definitionsUnder,
  type SettingDefinition,
} from './settings.ts';

/** A statement, and the experiments that it's true for. */
export interface ScopedText {
  /** Such as `` `experiment: clocks` ``, or '' if the text is true everywhere or states its own scope. */
  readonly scope: string;
  readonly text: string;
}

export interface SettingDescription {
  readonly name: string;
  /** The name of the setting that contains this one, or '' at the top level. */
  readonly parent: string;
  /** Whether the parent has other forms, in which case the setting is required only if its form is used. */
  readonly isAlternative: boolean;
  /** The kinds of experiments that have the setting. */
  readonly kinds: readonly string[];
  /** The forms of its section that have the setting, such as `` `fault: clock, delay` ``, or '' if that's not limited. */
  readonly forms: string;
  /** What's true everywhere, followed by what's true only for some kinds or forms. */
  readonly meaning: readonly ScopedText[];
  readonly accepts: readonly ScopedText[];
  /** The default in code font, `REQUIRED_SETTING`, or '' if the schema has neither. */
  readonly defaults: readonly ScopedText[];
  /** The names of the settings directly inside this one. */
  readonly settings: readonly string[];
}

export const REQUIRED_SETTING = 'required';

/** Describes a mapping with fixed keys, which are listed in `settings`. */
export const ACCEPTS_SECTION = 'a section';

type Definitions = readonly SettingDefinition[];

/** @param name A key of `allSettings()`. */
export function describeSetting(name: string): SettingDescription {
  const all = allSettings().get(name) ?? [];
  const nodes = all.map(({ node }) => node);
  // A setting such as `fault` selects a form, so it's described once, with all of its values.
  const isSelector = nodes.every((node) => typeof node.const === 'string');
  return {
    name,
    parent: all[0]?.parent ?? '',
    isAlternative: !isSelector && all.some(({ isAlternative }) => isAlternative),
    kinds: kindsOf(all),
    forms: isSelector ? '' : limitedForms(all),
    meaning: isSelector ? [{ scope: '', text: sentencesOf(all).join(' ') }] : meaningOf(all),
    accepts: isSelector
      ? [{ scope: '', text: acceptedByAny(nodes) }]
      : scopedTexts(all, ({ node }) => acceptsOf(node)),
    defaults: scopedTexts(all, defaultOf),
    settings: unique(definitionsUnder(name).map((inner) => inner.name)),
  };
}

/** Formats kinds of experiments as a scope. */
export function kindsScope(kinds: readonly string[]): string {
  return `\`experiment: ${kinds.join(', ')}\``;
}

/** Formats a statement with its scope in front. */
export function withScope({ scope, text }: ScopedText): string {
  return scope === '' ? text : `With ${scope}: ${text}`;
}

/** Whether only some kinds of experiments have the setting. */
export function isLimitedToKinds({ kinds }: SettingDescription): boolean {
  return kinds.length < KIND_NAMES.length;
}

function meaningOf(all: Definitions): readonly ScopedText[] {
  const common = sentencesOf(all).filter((sentence) =>
    all.every((one) => sentencesOf([one]).includes(sentence)),
  );
  const own = scopedTexts(all, (one) =>
    sentencesOf([one])
      .filter((sentence) => !common.includes(sentence))
      .join(' '),
  );
  return [{ scope: '', text: common.join(' ') }, ...own.map(withoutRepeatedScope)].filter(
    ({ text }) => text !== '',
  );
}

/** Drops a scope such as `fault: clock` from a statement that starts with "For `clock`,". */
function withoutRepeatedScope({ scope, text }: ScopedText): ScopedText {
  const [, only] = /^`\w+: ([\w-]+)`$/.exec(scope) ?? [];
  return { scope: only !== undefined && text.startsWith(`For \`${only}\`, `) ? '' : scope, text };
}

function sentencesOf(definitions: Definitions): readonly string[] {
  return unique(
    definitions.flatMap(({ node }) => node.description?.split(/(?<=\.) (?=[A-Z])/) ?? []),
  );
}

function acceptsOf(node: SchemaNode): string {
  if (node.title !== undefined) return node.title;
  const texts = alternativesOf(node).map((one) =>
    one.title === undefined && one.properties !== undefined
      ? ACCEPTS_SECTION
      : acceptedValuesText(one),
  );
  return unique(texts).join(' or ');
}

function defaultOf({ node, required }: SettingDefinition): string {
  if (required) return REQUIRED_SETTING;
  if (typeof node['defaultText'] === 'string') return node['defaultText'];
  return node.default === undefined || node.properties !== undefined
    ? ''
    : `\`${valueText(node.default)}\``;
}

/** Returns each distinct text, along with the kinds and forms that it comes from. The most common text is first. */
function scopedTexts(
  all: Definitions,
  textOf: (one: SettingDefinition) => string,
): readonly ScopedText[] {
  return [...groupBy(all, textOf)]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .map(([text, some]) => ({ scope: scopeOf(some, all), text }));
}

/** Says what distinguishes `some` of a setting's definitions from the rest. */
function scopeOf(some: Definitions, all: Definitions): string {
  const kinds = kindsOf(some);
  const inSameKinds = all.filter(({ kind }) => kinds.includes(kind));
  // There's no need to name the kinds if the forms alone identify these definitions.
  const forms = formNamesOf(some);
  const inSameForms = all.filter(({ form }) => form !== undefined && forms.includes(form.name));
  if (inSameKinds.length === some.length)
    return some.length === all.length ? '' : kindsScope(kinds);
  if (inSameForms.length === some.length) return formsScope(some);
  return `${kindsScope(kinds)} and ${formsScope(some)}`;
}

function limitedForms(all: Definitions): string {
  const [first] = all;
  if (first?.form?.selector === undefined) return '';
  const possible = definitionsUnder(first.parent).filter(({ kind }) => kindsOf(all).includes(kind));
  return formNamesOf(all).length < formNamesOf(possible).length ? formsScope(all) : '';
}

function formsScope(definitions: Definitions): string {
  const names = formNamesOf(definitions);
  const selector = definitions[0]?.form?.selector;
  return selector === undefined
    ? names.map((name) => `\`${name}\``).join(' or ')
    : `\`${selector}: ${names.join(', ')}\``;
}

function formNamesOf(definitions: Definitions): readonly string[] {
  return unique(definitions.flatMap(({ form }) => form?.name ?? []));
}

function kindsOf(definitions: Definitions): readonly string[] {
  return unique(definitions.map(({ kind }) => kind));
}

function unique(texts: readonly string[]): readonly string[] {
  return [...new Set(texts)];
}
