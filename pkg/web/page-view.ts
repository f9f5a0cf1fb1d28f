/** A whole page: verdict, checks, figures, and how to repeat the run. */
import { paletteCss } from '../report/draw/palette.ts';
import type { Page } from '../report/page.ts';
import { element } from './dom.ts';
import { FiguresView } from './figures-view.ts';
import { enableTooltips } from './tooltips.ts';
import { checksView, headerView } from './verdict.ts';

export function showPage(root: HTMLElement, page: Page): void {
  document.title = `${page.summary} · ${page.name}`;
  const figures = new FiguresView();
  figures.show(page.figures);
  // The steps that explain a failure need the first screen, so the other checks move below them.
  const isExplained = page.figures.some(({ kind }) => kind === 'sequence');
  const later = page.checks.filter(({ verdict }) => isExplained && verdict !== 'fail');
  root.replaceChildren(
    headerView(page),
    checksView({ checks: page.checks.filter((check) => !later.includes(check)) }),
    figures.element,
    ...(later.length === 0 ? [] : [checksView({ checks: later })]),
    ...(page.repeat === undefined ? [] : [repeatView(page.repeat)]),
  );
  enableTooltips(root);
}

/** Declares the colour variables that the styles and all figures use. */
export function installPalette(): void {
  document.head.append(element('style', {}, paletteCss()));
}

function repeatView(command: string): HTMLElement {
  return element('footer', {}, 'Repeat this run: ', element('code', {}, command));
}
