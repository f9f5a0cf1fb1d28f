/** Detects terminal capabilities: width, redrawing, and color. A terminal reports 0 if its width is unknown. */
import { isatty } from 'node:tty';
import { hangingIndent } from '../../experiment/view/text.ts';
import colours from 'picocolors';

type Screen = Pick<NodeJS.WriteStream, 'isTTY' | 'columns'> & { readonly fd: number };

/** Returns the terminal width, or undefined if it's unknown or the output is a file or pipe. */
export function terminalWidth(out: Screen): number | undefined {
  return isatty(out.fd) ? knownWidth(out.columns) : undefined;
}

export function knownWidth(columns: number | undefined): number | undefined {
  return columns === undefined || columns <= 0 ? undefined : columns;
}

/** Whether output can be redrawn in place, which requires control sequences and a known width. */
export function canRedraw(
  { isTTY, columns }: Pick<Screen, 'isTTY' | 'columns'>,
  term = process.env['TERM'],
): boolean {
  return isTTY && !isDumb(term) && knownWidth(columns) !== undefined;
}

/** Whether this is a dumb terminal (common in editors), which shows control sequences as literal text. */
function isDumb(term = process.env['TERM']): boolean {
  return term === 'dumb';
}

/**
 * Only terminals get color, regardless of `CI` or `FORCE_COLOR`, because files and pipes are read by programs. We don't
 * pass `isTTY` to picocolors: for files and pipes it's undefined, which makes picocolors fall back to the environment.
 */
export const hasColour = (out: { readonly fd: number }): boolean =>
  isatty(out.fd) && !isDumb() && colours.isColorSupported;

/** Wraps text at word boundaries and preserves indentation. Does nothing if `columns` is undefined. */
export function fitText(text: string, columns: number | undefined): string {
  if (columns === undefined) return text;
  return text.replaceAll(/^( *)(\S.*)$/gm, (line, indent: string, words: string) =>
    // Leave the last column empty, because some terminals wrap as soon as it's filled.
    line.length < columns ? line : hangingIndent(indent, words, columns - 1).join('\n'),
  );
}
