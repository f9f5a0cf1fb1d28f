/** The playground shows a single run, so it has to pick one from a file that has a sweep. */
import { valuesOfEntry } from '../../config/combinations.ts';
import type { YamlSource } from '../../config/yaml-source.ts';
import type { ConfigIssue } from '../../core/errors.ts';
import { isArray, propertiesOf } from '../../core/json.ts';
import { valueAt } from '../../experiment/schema/problem.ts';

/**
 * Returns the `--set` options that remove a file's sweep. A swept setting that the file doesn't set otherwise gets its
 * first value. We skip values that name files, which a browser can't read.
 */
export function setsForOneRun(source: YamlSource | readonly ConfigIssue[]): readonly string[] {
  const data = 'value' in source ? source.value : undefined;
  const sweep = valueAt(data, ['sweep']);
  if (sweep === undefined) return [];
  const chosen = Object.entries(propertiesOf(sweep)).flatMap(([key, values]) => {
    const entries = isArray(values) ? values : [valueAt(values, ['from'])];
    const entry = entries.find((it) => it !== undefined && !JSON.stringify(it).includes('"file":'));
    return entry === undefined ? [] : valuesOfEntry(key, entry);
  });
  return [
    'sweep=null',
    ...chosen
      .filter(({ name }) => valueAt(data, name.split('.')) === undefined)
      .map(
        ({ name, value }) => `${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
      ),
  ];
}
