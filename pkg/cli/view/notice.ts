/** Prints what the user has to know even with `--quiet` or `--json`. */
import { printable } from './printable.ts';

export function printNotice(text: string): void {
  process.stderr.write(`${printable(text)}\n`);
}
