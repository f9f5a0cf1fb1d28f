/** Converts an experiment name to a folder name. */

/** Long enough to tell experiments apart, and short enough for every file system. */
const LENGTH_MAX = 64;

/** Strips accents. If a file system or shell might reject a character, replaces it with "-". */
export function folderName(name: string): string {
  const safe = name
    .normalize('NFD')
    .replace(/\p{M}+/gu, '')
    .replace(/[^A-Za-z0-9._-]+/g, '-')
    .replace(/^[^A-Za-z0-9]+|-+$/g, '')
    .slice(0, LENGTH_MAX);
  return safe === '' ? 'experiment' : safe;
}
