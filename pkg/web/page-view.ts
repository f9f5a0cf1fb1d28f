/** Displays a full page: the verdict, checks, figures, and the command to reproduce the run. */
import { paletteCss } from '../report/draw/palette.ts';
import { posixWord } from '../core/shell-word.ts';
import { OWN_FOLDER, type Page } from '../report/page.ts';
import { element } from './dom.ts';
import { FiguresView } from './figures-view.ts';
import { enableTooltips } from './tooltips.ts';
import { checksView, headerView } from './verdict.ts';

export function showPage(root: HTMLElement, page: Page): void {
  document.title = `${page.summary} · ${page.name}`;
  const figures = new FiguresView();
  // If a sequence diagram explains the failure, keep it near the top by moving the checks below the figures. The
  // headline already names one failure, so the failed checks only stay if there are several.
  const isExplained = page.figures.some(({ kind }) => kind === 'sequence');
  // The table of nodes comes first, unless a failure's explanation does.
  figures.show(
    page.nodes ? page.figures.toSpliced(Number(isExplained), 0, page.nodes) : page.figures,
  );
  const failed = page.checks.filter(({ verdict }) => verdict === 'fail');
  const later = page.checks.filter(
    (check) => isExplained && (failed.length === 1 || !failed.includes(check)),
  );
  root.replaceChildren(
    headerView(page),
    ...(isExplained && failed.length === 1
      ? []
      : [checksView({ checks: page.checks.filter((check) => !later.includes(check)) })]),
    figures.element,
    ...(later.length === 0 ? [] : [checksView({ checks: later })]),
    ...commandView(page.canVary ? 'Run again: ' : 'Reproduce these results: ', page.repeat),
    ...commandView(
      'A file with "sample" in its name has only the data on this page. Export everything: ',
      page.figures.some(({ isSample }) => isSample) ? page.exportCommand : undefined,
    ),
  );
  enableTooltips(root);
}

/** Declares the color variables used by the stylesheets and figures. */
export function installPalette(): void {
  document.head.append(element('style', {}, paletteCss()));
}

function commandView(label: string, command: string | undefined): readonly HTMLElement[] {
  if (command === undefined) return [];
  const path = decodeURIComponent(new URL('.', location.href).pathname).replace(
    /^\/(?=\w:)|\/$/g,
    '',
  );
  const folder = location.protocol === 'file:' ? posixWord(path) : '.';
  const code = element(
    'code',
    {},
    command.replaceAll(OWN_FOLDER, () => folder),
  );
  return [element('footer', {}, label, code)];
}
