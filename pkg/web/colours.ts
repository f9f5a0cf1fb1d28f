/** Puts the colours of all figures into a page. */
import { paletteCss } from '../report/draw/palette.ts';
import { element } from './dom.ts';

export function installPalette(): void {
  document.head.append(element('style', {}, paletteCss()));
}
