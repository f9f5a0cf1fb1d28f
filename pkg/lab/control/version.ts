/**
 * Which version of the program a process runs. Master and nodes hand each other plans that are not
 * validated a second time, so all of them have to be of the same version. The handshake of links
 * does not compare versions: programs with services use the same links, and their nodes may differ.
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { NodeId } from '../../core/ids.ts';

const VERSION = /^[\w.+-]{1,60}$/;

/**
 * The version that the build has written beside the program of nodes: that of the package and a digest of the
 * program, such as `0.1.0+3f2a91c04e1b`.
 */
export function versionOf(program: string): string {
  return readFileSync(join(dirname(program), 'version.txt'), 'utf8').trim();
}

/** Describes the mismatch if a node and its master report different versions; otherwise undefined. */
export function versionMismatch(
  id: NodeId,
  versions: { readonly node: unknown; readonly master: unknown },
): string | undefined {
  const { node, master } = versions;
  if (node === master) return undefined;
  return (
    `${id} runs ${describeVersion(node)}, and the master runs ${describeVersion(master)}: ` +
    'install the same version on all hosts'
  );
}

function describeVersion(version: unknown): string {
  return typeof version === 'string' && VERSION.test(version)
    ? `murmuration ${version}`
    : 'an unknown version';
}
