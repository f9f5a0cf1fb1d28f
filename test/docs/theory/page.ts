/** Regenerates the marked sections of `docs/reference/algorithms.md`, and leaves the rest of the page unchanged. */
import { adversarySections } from '../adversaries/docs.ts';
import { allRows } from '../adversaries/matrix.ts';
import { withSections } from '../sections.ts';
import { theorySections } from './sections.ts';

/** Returns the page with its generated sections updated. It takes a few seconds, because it measures every attack. */
export async function algorithmsMarkdown(page: string): Promise<string> {
  return withSections(page, { ...theorySections(), ...adversarySections(await allRows()) });
}
