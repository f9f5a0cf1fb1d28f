/** Renders a page's verdict and checks as static HTML, for viewers that don't run scripts. */
import { escape } from './markup.ts';
import type { Page } from './page.ts';

export function plainHtml({ verdict, verdictLabel, summary, why, about, checks }: Page): string {
  const items = checks.map(
    (check) =>
      `<li><b>${escape(check.name)}</b> (${check.skipped === true ? 'skipped' : check.verdict}): ${escape(check.detail)}</li>`,
  );
  return [
    `<h1>${verdict.toUpperCase()}: ${escape(summary)}</h1>`,
    ...[verdictLabel ?? [], why ?? [], about].flat().map((text) => `<p>${escape(text)}</p>`),
    `<ul>${items.join('\n')}</ul>`,
    '<p>To see the figures, open this file in a browser with JavaScript.</p>',
  ].join('\n');
}
