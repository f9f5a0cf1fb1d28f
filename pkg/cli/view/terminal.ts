/**
 * What a terminal can do: its width, redrawing and colours. A terminal that reports 0 columns does not know its
 * width.
 */
import { isatty } from 'node:tty';
import { hangingIndent } from '../../experiment/view/text.ts';
import colours from 'picocolors';

type Screen = Pick<NodeJS.WriteStream, 'isTTY' | 'columns'> & { readonly fd: number };

/** The columns of a terminal; undefined for files and pipes, and if the width is unknown. */
export function terminalWidth(out: Screen): number | undefined {
  return isatty(out.fd) ? knownWidth(out.columns) : undefined;
}

export function knownWidth(columns: number | undefined): number | undefined {
  return columns === undefined || columns <= 0 ? undefined : columns;
}

/** Whether output can be redrawn in place, which needs control sequences and a known width. */
export function canRedraw(
  { isTTY, columns }: Pick<Screen, 'isTTY' | 'columns'>,
  term = process.env['TERM'],
): boolean {
  return isTTY && !isDumb(term) && knownWidth(columns) !== undefined;
}

/** Dumb terminals, such as those in editors, show control sequences as text. */
function isDumb(term = process.env['TERM']): boolean {
  return term === 'dumb';
}

/**
 * Only terminals get colours: files and pipes are read by programs, whatever `CI` or `FORCE_COLOR`
 * say. `isTTY` is undefined there, which picocolors takes for "decide from the environment".
 */
export const hasColour = (out: { readonly fd: number }): boolean =>
  isatty(out.fd) && !isDumb() && colours.isColorSupported;

/** Breaks the lines of a text between words, and keeps their indentation. Without a width, nothing changes. */
export function fitText(text: string, columns: number | undefined): string {
  if (columns === undefined) return text;
  return text.replaceAll(/^( *)(\S.*)$/gm, (line, indent: string, words: string) =>
    // The last column stays free: some terminals wrap as soon as it is written.
    line.length < columns ? line : hangingIndent(indent, words, columns - 1).join('\n'),
  );
}
