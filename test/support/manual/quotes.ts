/** Compares the output that a page quotes with the real output. */

/** Text that differs between two runs of the same command: folder timestamps, ports, and elapsed seconds. */
const UNSTABLE = /\d{8}-\d{6}|(?<=127\.0\.0\.1:)\d+|\d[\d.]*(?= s\b)/g;
/** A progress line, which only a slow machine prints in the middle of a passage. */
const PROGRESS = /: run \d+ of \d+$/;
const NUMBER = / *-?\d[\d.,]*(?:e[+-]?\d+)? */g;

/**
 * Quoted lines must be complete and consecutive, except that a `[...]` line stands for any number of lines.
 * @returns the first quoted line that doesn't match, or undefined if they all do.
 */
export function missingLine(
  quote: string,
  output: string,
  numbersVary = false,
): string | undefined {
  const normalize = (line: string): string =>
    line.trimEnd().replaceAll(numbersVary ? NUMBER : UNSTABLE, '#');
  const actual = output
    .split('\n')
    .filter((line) => !PROGRESS.test(line))
    .map(normalize);
  let next = 0;
  for (const passage of quote.split(/^ *\[\.\.\.\]\n/m).filter((text) => text !== '')) {
    const lines = passage.replace(/\n$/, '').split('\n');
    const matched = actual.map((_, start) =>
      start < next
        ? 0
        : lines.findIndex((line, offset) => normalize(line) !== actual[start + offset]),
    );
    const start = matched.indexOf(-1);
    if (start < 0) return lines[matched.reduce((a, b) => Math.max(a, b))];
    next = start + lines.length;
  }
  return undefined;
}
