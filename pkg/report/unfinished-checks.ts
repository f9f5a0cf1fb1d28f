/** Merges the checks that are inconclusive only because the run was cut short, so that we give the reason once. */
import type { CheckLine } from './page.ts';
import { RUN_UNFINISHED, saysOnlyUnfinished } from '../core/stored-phrases.ts';
import { count, joinWords } from '../core/wording.ts';

type Line = Pick<CheckLine, 'name' | 'verdict' | 'detail'>;

export function withUnfinishedMerged<C extends Line>(checks: readonly C[]): readonly (C | Line)[] {
  const merged = checks.filter(
    ({ verdict, detail }) => verdict === 'unknown' && saysOnlyUnfinished(detail),
  );
  if (merged.length < 2) return checks;
  const detail = `Because ${RUN_UNFINISHED}, ${joinWords(merged.map(({ name }) => name))} are inconclusive.`;
  return [
    ...checks.filter((check) => !merged.includes(check)),
    { name: count(merged.length, 'check'), verdict: 'unknown', detail },
  ];
}
