/** Finds where a user's check or invariant is defined, for errors that are read without the run's report. */
import { keyOf, Syntax } from '../../../syntax/syntax.ts';
import { SourcePositions } from '../../../user-code/sandbox/source-positions.ts';
import { loadedBundles } from '../plan.ts';
import type { ProtocolConfig } from '../schema.ts';
import { checkNames } from './user-checks.ts';

/** Returns `file:line`, or undefined unless the check is in JavaScript and exactly one property has its name. */
export function placeOfCheck({ protocol }: ProtocolConfig, name: string): string | undefined {
  const code = loadedBundles(protocol).find((bundle) => checkNames(bundle).includes(name));
  if (code === undefined) return undefined;
  const [only, ...others] = Syntax.of(code)
    .all('Property')
    .filter((property) => keyOf(property) === name);
  if (only === undefined || others.length > 0) return undefined;
  return new SourcePositions(code).ofOffset(only.start)?.replace(/:\d+$/, '');
}
