/** Reads the data embedded in a page, which is packed, gzipped, and base64-encoded. */
import { unpackPage } from '../report/pack.ts';
import type { Page } from '../report/page.ts';

export async function unpackPageData(packed: string): Promise<Page> {
  return unpackPage(new Uint8Array(await gunzipBase64(packed).arrayBuffer()));
}

/** @returns undefined if the page has no embedded data. */
export function embeddedData(): string | undefined {
  const packed = document.querySelector('#data')?.textContent?.trim() ?? '';
  return packed === '' ? undefined : packed;
}

export function gunzipBase64(packed: string): Response {
  const bytes = Uint8Array.from(atob(packed), (character) => character.codePointAt(0) ?? 0);
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')));
}
