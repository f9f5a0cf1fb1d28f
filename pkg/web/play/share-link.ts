/** Shareable links. The experiment's YAML is compressed into the URL fragment, which is never sent to a server. */
const PREFIX = 'experiment=';

/** Limits the decompressed size, because a short link could otherwise expand enough to exhaust memory. */
const BYTES_MAX = 2 ** 20;

/** The first byte of the `deflate` format, which has a checksum. Links from 0.12.0 use `deflate-raw`. */
const ZLIB_HEADER = 0x78;

/** @returns the fragment without its `#`. */
export async function encodeFragment(text: string): Promise<string> {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream('deflate'));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCodePoint(byte)).join(''));
  return `${PREFIX}${base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')}`;
}

/** @returns the YAML, or undefined if the fragment has no experiment, is corrupt, or is too large. */
export async function decodeFragment(fragment: string): Promise<string | undefined> {
  const packed = fragment.replace(/^#/, '');
  if (!packed.startsWith(PREFIX)) return undefined;
  try {
    const base64 = packed.slice(PREFIX.length).replaceAll('-', '+').replaceAll('_', '/');
    const bytes = Uint8Array.from(atob(base64), (character) => character.codePointAt(0) ?? 0);
    const reader = new Blob([bytes])
      .stream()
      .pipeThrough(new DecompressionStream(bytes[0] === ZLIB_HEADER ? 'deflate' : 'deflate-raw'))
      .getReader();
    const pieces: Uint8Array<ArrayBuffer>[] = [];
    let size = 0;
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return await new Blob(pieces).text();
      size += value.length;
      if (size > BYTES_MAX) {
        await reader.cancel();
        return undefined;
      }
      pieces.push(new Uint8Array(value));
    }
  } catch {
    return undefined;
  }
}
