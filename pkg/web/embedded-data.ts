/** Reads the data that are embedded in a page: packed, gzipped and encoded in base64. */
import { unpackPage } from '../report/pack.ts';
import type { Page } from '../report/page.ts';

/** @returns undefined if the page has no embedded data. */
export async function readEmbeddedPage(): Promise<Page | undefined> {
  const packed = embeddedText('#data');
  return packed === undefined ? undefined : unpackPageData(packed);
}

export async function unpackPageData(packed: string): Promise<Page> {
  return unpackPage(new Uint8Array(await gunzipBase64(packed).arrayBuffer()));
}

/**
 * The trimmed text of an element.
 * @returns undefined if it is missing or empty.
 */
export function embeddedText(selector: string): string | undefined {
  const packed = document.querySelector(selector)?.textContent?.trim() ?? '';
  return packed === '' ? undefined : packed;
}

export function gunzipBase64(packed: string): Response {
  const bytes = Uint8Array.from(atob(packed), (character) => character.codePointAt(0) ?? 0);
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')));
}
