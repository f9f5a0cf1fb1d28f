/** Compares the output quoted in a documentation page with the command's real output. */

/** Text that differs between two runs of the same command: folder timestamps, ports, and elapsed seconds. */
const UNSTABLE = /\d{8}-\d{6}|(?<=127\.0\.0\.1:)\d+|\d[\d.]*(?= s\b)/g;
/** Matches progress lines. We ignore them, because a slow machine can print one in the middle of the quoted output. */
const PROGRESS = /: run \d+ of \d+$/;
const NUMBER = / *-?\d[\d.,]*(?:e[+-]?\d+)? */g;

/**
 * Looks for the quoted lines in the output. They must match whole, consecutive lines, except that `[...]` stands for
 * any number of lines.
 * @returns The first quoted line that doesn't match, or undefined if they all do.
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
