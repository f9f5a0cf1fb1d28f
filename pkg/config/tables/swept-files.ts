/** Reads the files that a sweep names among its values, so that its combinations need no access to files. */
import { parsePath, setAt } from '../overrides.ts';
import { isMapping, valueAt, type Problem } from '../../experiment/schema/problem.ts';
import { isFileReference } from './inline.ts';
import { isArray } from '../../core/json.ts';

/** The fields that inlining a file may change. */
const AFFECTED = [
  'nodes',
  'faults',
  'network.delayMs',
  'agreement.weights',
  'gossip.messages',
  'protocol.requests',
  ...['agreement', 'protocol', 'gossip', 'averaging'].map((section) => `${section}.topology`),
];

interface Variant {
  readonly values: Readonly<Record<string, unknown>>;
  readonly data: unknown;
}

/**
 * Inlines the files of an experiment. If its sweep names files, that is done for each combination of them: the first
 * gives the result, and `fromFiles.combinations` has the fields of all.
 * @param inline Changes its argument in place.
 */
export function inlineWithSweep(
  data: unknown,
  inline: (data: unknown) => readonly Problem[],
): { readonly data: unknown; readonly problems: readonly Problem[] } {
  const sweep = valueAt(data, ['sweep']);
  let variants: readonly Variant[] = [{ values: {}, data }];
  for (const [name, values] of Object.entries(isMapping(sweep) ? sweep : {})) {
    if (!isArray(values) || !values.some((value) => isFileReference(parsePath(name) ?? [], value)))
      continue;
    variants = variants.flatMap((variant) =>
      values.map((value) => {
        const changed = setAt(variant.data, name, value);
        return {
          values: { ...variant.values, [name]: value },
          data: copyOf('value' in changed ? changed.value : variant.data),
        };
      }),
    );
  }
  const [first] = variants;
  if (first === undefined || first.data === data) return { data, problems: inline(data) };
  const found = variants.flatMap((variant) => inline(variant.data));
  const problems = [
    ...new Map(found.map((problem) => [JSON.stringify(problem), problem])).values(),
  ];
  const notes = new Set(
    variants.flatMap((variant) => valueAt(variant.data, ['fromFiles', 'notes']) ?? []),
  );
  const combinations = variants.map((variant) => ({
    values: variant.values,
    fields: Object.fromEntries(
      AFFECTED.map((name) => [name, valueAt(variant.data, name.split('.'))] as const).filter(
        ([, value]) => value !== undefined,
      ),
    ),
  }));
  return {
    data: { ...Object(first.data), fromFiles: { notes: [...notes], combinations } },
    problems,
  };
}

function copyOf(value: unknown): unknown {
  if (isArray(value)) return value.map(copyOf);
  return isMapping(value)
    ? Object.fromEntries(Object.entries(value).map(([key, item]) => [key, copyOf(item)]))
    : value;
}
