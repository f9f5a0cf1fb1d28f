/** Simulates an example with other settings, and reads its page. */
import { resolve } from 'node:path';
import { expect } from 'chai';
import { loadConfig } from '../../../pkg/config/load.ts';
import { dataTablesOf } from '../../../pkg/report/draw/data-tables.ts';
import type { Figure, NamedCells, Page } from '../../../pkg/report/page.ts';
import { REPO_ROOT } from '../repository.ts';
import { simulatePage } from './run-pages.ts';

export async function exampleRun(file: string, ...sets: readonly string[]) {
  const overrides = { sets: ['engine=sim', ...sets] };
  const config = loadConfig({ file: resolve(REPO_ROOT, file), overrides });
  const { page, result } = await simulatePage(config, 3);
  return { page, result: Object(result) };
}

export function figureTitled({ figures }: Page, title: RegExp): Figure {
  return figures.find((figure) => title.test(figure.title)) ?? expect.fail(`no figure ${title}`);
}

/** What each "Save as CSV" button writes. */
export function savedTables({ nodes, figures }: Page): readonly NamedCells[] {
  return [nodes ?? [], figures]
    .flat()
    .flatMap((figure) => dataTablesOf(figure))
    .map((table) => table.whole?.() ?? table);
}
