/** `run --list`: prints the names that an experiment can use, such as algorithms or adversaries, one per line. */
import type { Argv } from 'yargs';
import {
  CATALOGUE,
  CATALOGUE_NAMES,
  type CatalogueEntry,
  type CatalogueName,
} from '../lab/catalogue.ts';

export function withListOption<T>(argv: Argv<T>) {
  return argv.option('list', {
    choices: CATALOGUE_NAMES,
    requiresArg: true,
    describe: 'List the available items, one per line, and exit',
  });
}

/** @param json Whether to return a JSON array of `{name, kind, doc}` instead of aligned columns. */
export function catalogueText(name: CatalogueName, json: boolean): string {
  const entries: readonly CatalogueEntry[] = CATALOGUE[name];
  if (json) return `${JSON.stringify(entries, undefined, 2)}\n`;
  const names = widest(entries.map((entry) => entry.name));
  const kinds = widest(entries.map(({ kind }) => kind));
  const lines = entries.map((entry) => {
    const kind = kinds === 0 ? '' : `${entry.kind.padEnd(kinds)}  `;
    return `${entry.name.padEnd(names)}  ${kind}${entry.doc}\n`;
  });
  return lines.join('');
}

function widest(texts: readonly string[]): number {
  return Math.max(...texts.map(({ length }) => length));
}
