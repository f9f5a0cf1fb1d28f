/** Finds valid YAML that may not mean what the user intended. The experiment still runs as it's written. */
import type { ConfigIssue } from '../core/errors.ts';
import { isArray } from '../core/json.ts';
import {
  type Path,
  type Problem,
  isUnder,
  valueAt,
  valueText,
  pathText,
} from '../experiment/schema/problem.ts';
import { NODES_MAX } from '../experiment/node-limits.ts';
import { asRecord } from '../wire/schema.ts';
import { joinNumbers } from './number-commas.ts';
import { setAt } from './overrides.ts';
import type { SplitList, YamlSource } from './yaml-source.ts';
import { KIND_LIST } from '../kinds/kind-lookup.ts';

/** A piece of YAML in an experiment: the file itself, or the value of a `--set` option. */
export interface YamlPiece {
  readonly path: Path;
  readonly yaml?: YamlSource | undefined;
  /** The option that supplied the value. */
  readonly source?: string;
}

/** Returns the problems that an experiment would have if it were written this way. */
type Validator = (written: unknown) => readonly Problem[];

/**
 * @param data The experiment with all of its pieces, but without defaults.
 * @param pieces The file, followed by the options in the order that they were applied.
 */
export function yamlWarnings(
  data: unknown,
  pieces: readonly YamlPiece[],
  problemsIn: Validator,
): readonly ConfigIssue[] {
  return pieces.flatMap(({ path: base, yaml, source }, i) => {
    const inEffect = <T extends { readonly path: Path }>(found: readonly T[] = []): readonly T[] =>
      found
        .map((each) => ({ ...each, path: [...base, ...each.path] }))
        .filter(({ path }) => !pieces.slice(i + 1).some((later) => isUnder(path, later.path)));
    const unquoted = stringsAmongNumbers(data)
      .filter(({ path }) => isUnder(path, base))
      .map(({ path, message }) => ({ path: path.slice(base.length), message }))
      .filter(({ path }) => yaml?.isUnquoted?.(path) === true)
      .map((found) => ({ ...found, line: yaml?.lineOf(found.path) }));
    const doubts = [
      ...withValidRivals(data, inEffect(yaml?.splitLists), problemsIn),
      ...inEffect(unquoted),
    ];
    return doubts.map(({ line, message }) => ({
      path: '',
      message,
      ...(source === undefined ? line !== undefined && { line } : { source }),
    }));
  });
}

/** Keeps the lists that would also be valid if their commas were part of the numbers. */
function withValidRivals(
  data: unknown,
  lists: readonly SplitList[],
  problemsIn: Validator,
): readonly SplitList[] {
  if (lists.length === 0) return [];
  const tests = (['.', ','] as const).map((mark) => {
    const rival = structuredClone(data);
    for (const { path, joined } of lists) {
      const list = valueAt(rival, path);
      if (Array.isArray(list)) joinNumbers(list, joined, mark);
    }
    return validityTest(rival, problemsIn);
  });
  return lists.filter(({ path }) => tests.some((isValid) => isValid(path)));
}

/** Returns a test for whether a setting is valid. A sweep's list is valid if the setting accepts each value. */
function validityTest(data: unknown, problemsIn: Validator): (path: Path) => boolean {
  const problems = problemsIn(data);
  return (path) => {
    const [section, name = ''] = path.map(String);
    const values = valueAt(data, path);
    if (section !== 'sweep' || path.length !== 2 || !isArray(values))
      return !problems.some((problem) => isUnder(problem.path, path));
    return values.every((value) => {
      const changed = setAt({ ...asRecord(data, 'experiment'), sweep: null }, name, value);
      return (
        'value' in changed &&
        !problemsIn(changed.value).some((problem) => pathText(problem.path) === name)
      );
    });
  };
}

/** A custom protocol accepts any input, so a typo such as `4 7` or `1_000` would reach it as a string. */
function stringsAmongNumbers(data: unknown): readonly Problem[] {
  const [, kind] = KIND_LIST.find(([name]) => name === valueAt(data, ['experiment'])) ?? [];
  if (kind?.handlers?.ownsNode !== true) return [];
  return inputGroupsOf(data).flatMap((paths) => {
    const inputs = paths.map((path) => ({ path, value: valueAt(data, path) }));
    if (!inputs.some(({ value }) => looksNumeric(value))) return [];
    const strings = inputs.filter(({ value }) => typeof value === 'string');
    return strings.map(({ path, value }) => ({
      path,
      message: `The input ${valueText(value)} is a string, not a number. If that's what you meant, put it in quotes.`,
    }));
  });
}

function looksNumeric(value: unknown): boolean {
  return typeof value === 'string'
    ? /^[-\d.]+(?:[ _,][-\d.]+)+$/.test(value)
    : typeof value === 'number';
}

/** Returns the paths of the nodes' inputs, with one group for each set of inputs that a sweep tries. */
function inputGroupsOf(data: unknown): readonly (readonly Path[])[] {
  const entriesOf = (path: Path): readonly Path[] => {
    const list = valueAt(data, path);
    return isArray(list) && list.length <= NODES_MAX ? list.map((_, i) => [...path, i]) : [];
  };
  return [
    entriesOf(['nodes', 'inputs']),
    entriesOf(['nodes']).map((node) => [...node, 'input']),
    ...entriesOf(['sweep', 'nodes.inputs']).map(entriesOf),
  ];
}
