/** Reads the advice in a configuration error the way a user would, and turns it into changes to the experiment. */
import { parse } from 'yaml';
import { branches } from '../../../pkg/config/schema.ts';
import type { ConfigIssue } from '../../../pkg/core/errors.ts';
import type { Setting } from './schema-walk.ts';

/** Maps each setting's path to its new value. `undefined` removes the setting. */
export type Change = Readonly<Record<string, unknown>>;

/**
 * Returns one change for each concrete fix that the error suggests. Ignores advice that gives no value, such as "raise
 * this limit".
 * @param settings The experiment's settings, starting with the one that the user just changed.
 */
export function suggestedChanges(
  { path, message }: ConfigIssue,
  settings: readonly Setting[],
): readonly Change[] {
  const [section] = path.split('.');
  const pathOf = (name: string): string =>
    name.includes('.') || name === 'engine' ? name : `${section}.${name}`;
  const owners = [...settings.filter((setting) => setting.path === path), ...settings];
  const choice = (word: string): Change[] => {
    const owner = owners.find(({ schema }) =>
      branches(schema)
        .flatMap(branches)
        .some((node) => node.enum?.includes(word)),
    );
    return owner === undefined ? [] : [{ [owner.path]: word }];
  };
  const assignment = /\b([a-z][\w.]*)(?:: | to |=)(-?\d[\d.]*\d|[\w-]+)/gi;
  const assigned = (text: string): Change =>
    Object.fromEntries(
      [...text.matchAll(assignment)].map(([, name = '', value = '']) => [
        pathOf(name),
        parse(value),
      ]),
    );
  const patterns: readonly (readonly [RegExp, (found: string) => readonly Change[]])[] = [
    [
      /\b(?:set|lower|use) ([\w.]+(?:: | to |=)(?!less\b)[\w.-]+(?: and [\w.]+(?:: | to |=)[\w.-]+)?)(?! and add)(?=[ ,]|$)/gi,
      (text) => [assigned(text)],
    ],
    [/\buse (\d+) (?:nodes?|clocks?)\b/gi, (count) => [{ 'nodes.count': Number(count) }]],
    [
      /(?:\bmust be|\buse) (\d+(?:\.\d+)?)(?= or |[.,](?: |$))/gi,
      (value) => [{ [path]: Number(value) }],
    ],
    [/\b(remove (?:this setting|this section|it))\b/gi, () => [{ [path]: undefined }]],
    [
      /(?:\buse(?: the)?|\bswitch to|\bsupports only|\bdid you mean) ((?:[\w-]+(?:, or |, | or ))*[\w-]+(?: with [\w.]+: \w+)?)(?![\w:.-]*[:=]|[\w-]| instead)/gi,
      (text) => {
        const [words = '', extra = ''] = text.split(' with ');
        const changes = words.split(/, or |, | or /).flatMap(choice);
        return changes.map((change, i) =>
          i === changes.length - 1 ? { ...change, ...assigned(extra) } : change,
        );
      },
    ],
  ];
  const advice = message
    .replace(/^With (?:more than \d+ nodes|trace.level=sums)/, '')
    .replaceAll(/ \(use [^)]*\)|doesn't use|that model doesn't/g, '');
  return patterns.flatMap(([pattern, changes]) =>
    [...advice.matchAll(pattern)].flatMap(([, found = '']) => changes(found)),
  );
}
