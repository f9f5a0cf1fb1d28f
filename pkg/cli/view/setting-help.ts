/** Formats a setting's description for the terminal, for `help SETTING`. */
import {
  describeSetting,
  isLimitedToKinds,
  kindsScope,
  REQUIRED_SETTING,
  withScope,
  type ScopedText,
  type SettingDescription,
} from '../../config/describe-setting.ts';
import { definitionsUnder, allSettings } from '../../config/settings.ts';
import { getOrInsert } from '../../core/maps.ts';
import { hangingIndent } from '../../experiment/view/text.ts';
import { wrap } from '../../core/wording.ts';
import { KIND_LIST } from '../../kinds/kind-lookup.ts';

/** Longer lists of constraints are only shown on request, because they would bury the description. */
const CONSTRAINTS_MAX = 8;

/** @param name A key of `allSettings()`. */
export function settingHelp(name: string, width: number, details = false): string {
  const example = allSettings().get(name)?.[0]?.node['example'];
  const setting = describeSetting(name);
  const { parent, isAlternative, kinds, forms, accepts, defaults, settings } = setting;
  const limits = [isLimitedToKinds(setting) ? kindsScope(kinds) : '', forms].filter(Boolean);
  const paragraphs = [
    ...meaningParagraphs(setting),
    ...(limits.length === 0 ? [] : [`Only for ${limits.join(' with ')}.`]),
  ];
  const required = `none (required${isAlternative ? ` in this form of \`${parent}\`` : ''})`;
  const values = defaults
    .filter(({ text }) => text !== '')
    .map(({ scope, text }) => ({ scope, text: text === REQUIRED_SETTING ? required : text }));
  return blocksText([
    [name],
    ...paragraphs.map((text) => wrap(withPlainLinks(text), width)),
    [
      ...factLines('Accepts:  ', accepts, width),
      ...factLines('Default:  ', values, width),
      ...(typeof example === 'string' ? hangingIndent('Example:  ', example, width) : []),
    ],
    constraintLines(name, width, details),
    settings.length === 0 ? [] : settingLines(settings),
  ]);
}

/** Lists the constraints between this setting and others. */
function constraintLines(name: string, width: number, details: boolean): readonly string[] {
  const kindsByDoc = new Map<string, string[]>();
  for (const [kind, { rules }] of KIND_LIST)
    for (const { doc, reads } of rules)
      if (doc !== undefined && reads.includes(name))
        getOrInsert(kindsByDoc, doc, () => []).push(kind);
  if (kindsByDoc.size > CONSTRAINTS_MAX && !details)
    return [`Add --details to see its ${kindsByDoc.size} constraints.`];
  const { kinds } = describeSetting(name);
  const lines = [...kindsByDoc].flatMap(([doc, owners]) => {
    const scope = owners.length < kinds.length ? kindsScope(owners) : '';
    return hangingIndent('  - ', withScope({ scope, text: withPlainLinks(doc) }), width);
  });
  return lines.length === 0 ? [] : ['Constraints:', ...lines];
}

/** Lists the top-level settings and sections. */
export function topSettingsHelp(): string {
  return blocksText([settingLines([...new Set(definitionsUnder('').map(({ name }) => name))])]);
}

/** A part such as `min` has no description of its own, so we show the description of the setting that contains it. */
function meaningParagraphs({ meaning, parent }: SettingDescription): readonly string[] {
  if (meaning.length > 0 || parent === '') return meaning.map(withScope);
  const [first = '', ...rest] = meaningParagraphs(describeSetting(parent));
  return [`Part of \`${parent}\`. ${first}`, ...rest];
}

function settingLines(names: readonly string[]): readonly string[] {
  return ['Settings:', ...names.map((name) => `  ${name}`)];
}

function factLines(title: string, facts: readonly ScopedText[], width: number): readonly string[] {
  return facts.flatMap((fact, index) =>
    hangingIndent(index === 0 ? title : ' '.repeat(title.length), withScope(fact), width),
  );
}

function blocksText(blocks: readonly (readonly string[])[]): string {
  const texts = blocks.filter((lines) => lines.length > 0).map((lines) => lines.join('\n'));
  return `${texts.join('\n\n')}\n`;
}

/** Replaces Markdown links, which are relative to `docs/`, with paths that work from the top folder. */
function withPlainLinks(text: string): string {
  return text
    .replaceAll(/\(\[[^\]]+\]\(([^)\s]+)\)\)/g, (_, target: string) => `(see ${pathOf(target)})`)
    .replaceAll(
      /\[([^\]]+)\]\(([^)\s]+)\)/g,
      (_, words: string, target: string) => `${words} (${pathOf(target)})`,
    );
}

function pathOf(target: string): string {
  return `docs/${target.startsWith('#') ? 'reference/experiment-file.md' : ''}${target}`;
}
