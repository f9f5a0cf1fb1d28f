/** Converts an experiment name to a folder name. */

/** The maximum name length. It's long enough to tell experiments apart, and short enough for every file system. */
const LENGTH_MAX = 64;

/** Strips accents, and replaces characters that a file system or shell might reject with "-". */
export function folderName(name: string): string {
  const safe = name
    .normalize('NFD')
    .replace(/\p{M}+/gu, '')
    .replace(/[^A-Za-z0-9._-]+/g, '-')
    .replace(/^[^A-Za-z0-9]+|-+$/g, '')
    .slice(0, LENGTH_MAX);
  return safe === '' ? 'experiment' : safe;
}
