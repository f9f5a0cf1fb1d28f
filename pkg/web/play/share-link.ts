/** Shareable links: the YAML of an experiment, compressed into the URL fragment, which browsers send to no server. */
const PREFIX = 'experiment=';

/** Limits the decompressed text, as a short link could otherwise expand until it fills the memory. */
const BYTES_MAX = 2 ** 20;

/** @returns the fragment without its `#`. */
export async function encodeFragment(text: string): Promise<string> {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream('deflate-raw'));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCodePoint(byte)).join(''));
  return `${PREFIX}${base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')}`;
}

/** @returns the YAML text; undefined if the fragment holds none, or is corrupt or too large. */
export async function decodeFragment(fragment: string): Promise<string | undefined> {
  const packed = fragment.replace(/^#/, '');
  if (!packed.startsWith(PREFIX)) return undefined;
  try {
    const base64 = packed.slice(PREFIX.length).replaceAll('-', '+').replaceAll('_', '/');
    const bytes = Uint8Array.from(atob(base64), (character) => character.codePointAt(0) ?? 0);
    const reader = new Blob([bytes])
      .stream()
      .pipeThrough(new DecompressionStream('deflate-raw'))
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
