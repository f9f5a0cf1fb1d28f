/** `docs/theory.md` is written by hand, except for its sections between markers. */
import { invariant } from '../../../pkg/core/errors.ts';
import { SECTIONS } from './sections.ts';

/** @returns the page with its generated sections updated. */
export function theoryMarkdown(page: string): string {
  return Object.entries(SECTIONS).reduce((text, [name, section]) => {
    const [begin, end] = [`<!-- generated: ${name} -->`, `<!-- end: ${name} -->`];
    const [from, to] = [text.indexOf(begin), text.indexOf(end)];
    invariant(from >= 0 && to > from, `docs/theory.md must contain ${begin} followed by ${end}`);
    return `${text.slice(0, from)}${begin}\n\n${section()}\n\n${text.slice(to)}`;
  }, page);
}
