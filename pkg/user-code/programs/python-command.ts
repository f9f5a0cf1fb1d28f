/** Recognizes a command that starts nothing but Python. A wrapper script could have side effects of its own. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { tryRead } from '../../core/errors.ts';

const PYTHON = /^(?:python|pypy)[\d.]*$/;

/** The words that can come before the interpreter, because they only choose its environment. */
const LAUNCHER = /^(?:(?:\S*\/)?env(?: -S| \w+=\S*)*|(?:\S*\/)?(?:uv|poetry|pipenv) run)?$/;

/** Returns the command up to its script or module, such as `python3 -u`, or undefined if it isn't Python. */
export function pythonInterpreterOf(command: readonly string[]): readonly string[] | undefined {
  return interpreterIn(command) ?? interpreterIn(shebangOf(command[0] ?? ''));
}

function interpreterIn(words: readonly string[]): readonly string[] | undefined {
  if (/^(?:\S*\/)?uv run [^-]\S*\.py$/.test(words.slice(0, 3).join(' '))) return words.slice(0, 2);
  const python = words.findIndex((word) => PYTHON.test(basename(word)));
  if (python < 0 || !LAUNCHER.test(words.slice(0, python).join(' '))) return undefined;
  let end = python + 1;
  while (/^-[^mc]/.test(words[end] ?? '')) end += /^-[WX]$/.test(words[end] ?? '') ? 2 : 1;
  // A group of options such as -um can end in the program itself.
  return words.slice(0, end).map((word) => word.replace(/^(-[^-WX]+?)[mc].*/s, '$1'));
}

function shebangOf(file: string): readonly string[] {
  const head = file.includes('/') ? tryRead(() => readFileSync(file).toString('utf8', 0, 256)) : '';
  return (
    /^#!(.*)/
      .exec(head ?? '')?.[1]
      ?.trim()
      .split(/\s+/) ?? []
  );
}
