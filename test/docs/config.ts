/** Generates the tables in `docs/reference/experiment-file.md`, which show a short summary of each setting. */
import { posix } from 'node:path';
import { describeSetting, REQUIRED_SETTING } from '../../pkg/config/describe-setting.ts';
import { knownKeys } from '../../pkg/config/schema.ts';
import { allSettings, alternativesOf, definitionsUnder } from '../../pkg/config/settings.ts';
import { joinWords } from '../../pkg/core/wording.ts';
import { KIND_NAMES } from '../../pkg/kinds/kind-lookup.ts';
import { faultMatrix } from './fault-matrix.ts';
import { withSections } from './sections.ts';

/** The page's path relative to `docs/`, matching the way that links in the schema are written. */
const PAGE = 'reference/experiment-file.md';

/** The settings inside `faults` that get a heading instead of a row. */
const [SCHEDULE, RANDOM] = ['faults.schedule', 'faults.random'];

/** Every topology setting accepts the same keys, so the page documents them once, using this setting. */
const TOPOLOGY = 'agreement.topology';

/** Footnote symbols for settings that apply to only one kind of experiment. The page's introduction explains them. */
const MARKS: Readonly<Record<string, string>> = { agreement: ' †', protocol: ' ‡' };

/**
 * If a setting's description states its default in at most this many words, we show that text in the Default column.
 */
const DEFAULT_WORDS_MAX = 3;

/** Fills in the generated sections of the page. */
export function experimentFileMarkdown(page: string): string {
  const top = KIND_NAMES.map((experiment) => knownKeys([], { experiment })).reduceRight<
    readonly string[]
  >(woven, []);
  const sections = top.filter((name) => namesUnder(name).length > 0);
  const afterFaults = sections.indexOf('faults') + 1;
  const parts = {
    settings: [
      table(
        '',
        top.filter((name) => !sections.includes(name)),
      ),
      ...sections.slice(0, afterFaults).map(section),
    ],
    faults: [faultList()],
    'fault-matrix': [markdownTable(...faultMatrix())],
    'more-settings': [RANDOM, ...sections.slice(afterFaults)].map(section),
    topologies: [topologies()],
  };
  const texts = Object.entries(parts).map(
    ([name, blocks]) => [name, withLinksFromPage(blocks.join('\n\n'))] as const,
  );
  return withSections(page, Object.fromEntries(texts));
}

/**
 * Merges two lists, preserving order. A name that appears only in `more` is inserted right after its predecessor in
 * `more`.
 */
function woven(names: readonly string[], more: readonly string[]): readonly string[] {
  return more.reduce<readonly string[]>((all, name, index) => {
    if (all.includes(name)) return all;
    const before = more[index - 1];
    return all.toSpliced(before === undefined ? 0 : all.indexOf(before) + 1, 0, name);
  }, names);
}

function section(name: string): string {
  const heading = `${name.includes('.') ? '###' : '##'} \`${name}\``;
  const rows = namesUnder(name).filter((inner) => ![SCHEDULE, RANDOM].includes(inner));
  return [heading, summaryOf(name), table(name, rows.flatMap(rowsFor))].join('\n\n');
}

/**
 * Returns the names that get a table row: this setting and its nested settings. Skips nested keys that the parent's
 * summary already mentions. Also skips the keys of list entries, topologies, and data files, which are documented
 * elsewhere.
 */
function rowsFor(name: string): readonly string[] {
  const { meaning, accepts } = describeSetting(name);
  if (meaning.length === 0 || /\[\]|\*|\.topology\./.test(name) || isFileKey(name)) return [];
  const inner = namesUnder(name);
  // A section that only groups other settings, such as `gossip.messages`, doesn't get its own row.
  const isGroup =
    inner.length > 0 &&
    ownSummaryOf(name) === undefined &&
    accepts.length === 1 &&
    isPlainSection(name);
  if (isGroup) return inner.flatMap(rowsFor);
  const mentioned =
    summaryOf(name)
      .match(/`[^`]+`/g)
      ?.join(' ')
      .split(/\W+/) ?? [];
  const isCovered = (one: string): boolean =>
    mentioned.includes(keyOf(one)) && ownSummaryOf(one) === undefined;
  return [name, ...inner.filter((one) => !isCovered(one)).flatMap(rowsFor)];
}

function isPlainSection(name: string): boolean {
  return definitionsOf(name).every(({ node }) => node.properties !== undefined);
}

/** Whether a setting is one of the options for reading a data file, such as `delimiter`. */
function isFileKey(name: string): boolean {
  const { parent } = describeSetting(name);
  const file = definitionsOf(parent)
    .flatMap(({ node }) => alternativesOf(node))
    .find(({ properties }) => properties?.['delimiter'] !== undefined);
  return file?.properties?.[keyOf(name)] !== undefined;
}

function table(within: string, names: readonly string[]): string {
  const rows = names.map((name) => {
    const [mark, note] = kindLimitOf(name, within);
    const shown = within === '' ? name : name.slice(within.length + 1);
    return [`\`${shown}\`${mark}`, defaultOf(name), `${summaryOf(name)}${note}`];
  });
  return markdownTable(['Setting', 'Default', 'Description'], rows);
}

/**
 * Returns a footnote symbol or a sentence that says which kinds of experiments support a setting. Both are empty if the
 * setting is supported wherever its section is.
 */
function kindLimitOf(name: string, within: string): readonly [mark: string, note: string] {
  const { kinds } = describeSetting(name);
  const possible = within === '' ? KIND_NAMES : describeSetting(within).kinds;
  const missing = possible.filter((kind) => !kinds.includes(kind));
  if (missing.length === 0) return ['', ''];
  const mark = MARKS[kinds.join()];
  if (mark !== undefined) return [mark, ''];
  // Fault settings need no note, because the fault matrix already shows which experiments support them.
  if (within === 'faults') return ['', ''];
  return [
    '',
    kinds.length < missing.length
      ? ` Only for ${joinWords(kinds)}.`
      : ` Not for ${joinWords(missing, 'or')}.`,
  ];
}

function faultList(): string {
  const types = definitionsOf(`${SCHEDULE}[].fault`).map(({ node }) => `- ${node.description}`);
  return [...new Set(types)].join('\n');
}

function topologies(): string {
  const forms = definitionsOf(TOPOLOGY).flatMap(({ node }) => alternativesOf(node));
  const names = forms.flatMap((form) => form.enum ?? []).map(String);
  const rows = forms.flatMap(({ properties: { kind, ...keys } = {} }) => {
    const name = typeof kind === 'object' ? kind.const : undefined;
    if (typeof name !== 'string' || names.includes(name)) return [];
    return [`${code(name)} (${Object.keys(keys).map(code).join(', ')})`];
  });
  return [
    `- **By name:** ${joinWords(names.map(code))}.`,
    `- **With parameters,** as in \`{kind: tree, k: 3}\`: ${joinWords(rows)}.`,
  ].join('\n');
}

/**
 * Returns the setting's `summary` if it has one. Otherwise, returns the first sentence of its description, followed by
 * its default if that's too long for the Default column.
 */
function summaryOf(name: string): string {
  const [first = ''] = sentencesOf(name);
  const stated = statedDefaultOf(name);
  return (
    ownSummaryOf(name) ??
    (stated === undefined || isShort(stated) ? first : `${first} Default: ${stated}.`)
  );
}

function ownSummaryOf(name: string): string | undefined {
  return definitionsOf(name)
    .map(({ node }) => node['summary'])
    .find((summary) => typeof summary === 'string');
}

function defaultOf(name: string): string {
  const { defaults, isAlternative } = describeSetting(name);
  const texts = defaults.map(({ text }) => text);
  if (texts.every((text) => text === REQUIRED_SETTING))
    return isAlternative ? '' : REQUIRED_SETTING;
  const value = texts.find((text) => text !== '' && text !== REQUIRED_SETTING);
  if (value !== undefined) return asYaml(value);
  const stated = statedDefaultOf(name);
  return stated !== undefined && isShort(stated) ? stated : '';
}

/** Converts a backtick-quoted JSON value to the YAML that a user would type. */
function asYaml(value: string): string {
  const text = value.replaceAll('"', '').replaceAll(/[:,]/g, '$& ');
  return /^`\d+(?:\.\d+)?`$/.test(text) ? text.slice(1, -1) : text;
}

/**
 * Extracts the default from a setting's description. Defaults that are applied after validation don't appear anywhere
 * else in the schema.
 */
function statedDefaultOf(name: string): string | undefined {
  return sentencesOf(name)
    .map((sentence) => /^Default: (.*)\.$/.exec(sentence)?.[1])
    .find((text) => text !== undefined);
}

function isShort(text: string): boolean {
  return text.split(' ').length <= DEFAULT_WORDS_MAX;
}

function sentencesOf(name: string): readonly string[] {
  return describeSetting(name).meaning[0]?.text.split(/(?<=\.) (?=[A-Z`])/) ?? [];
}

function withLinksFromPage(text: string): string {
  return text.replaceAll(
    /\]\(([\w/-]+\.md)(#[\w-]+)?\)/g,
    (_, path: string, anchor: string | undefined) => {
      const target =
        path === PAGE && anchor !== undefined ? '' : posix.relative(posix.dirname(PAGE), path);
      return `](${target}${anchor ?? ''})`;
    },
  );
}

function markdownTable(header: readonly string[], rows: readonly (readonly string[])[]): string {
  return [markdownRow(header), `|${'---|'.repeat(header.length)}`, ...rows.map(markdownRow)].join(
    '\n',
  );
}

function markdownRow(cells: readonly string[]): string {
  return `|${cells.map((cell) => (cell === '' ? '' : ` ${cell.replaceAll('|', '\\|')} `)).join('|')}|`;
}

function definitionsOf(name: string) {
  return allSettings().get(name) ?? [];
}

function namesUnder(name: string): readonly string[] {
  return [...new Set(definitionsUnder(name).map((inner) => inner.name))];
}

function keyOf(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1);
}

function code(text: string): string {
  return `\`${text}\``;
}
