/** The script of `report.html`, the page of a finished run, sweep or search. */
import { readEmbeddedPage } from './embedded-data.ts';
import { installPalette, showPage } from './page-view.ts';

async function show(): Promise<void> {
  installPalette();
  const root = document.querySelector<HTMLElement>('#page');
  if (root === null) return;
  const page = await readEmbeddedPage();
  if (page === undefined) root.textContent = 'This page carries no run.';
  else showPage(root, page);
}

void show();
