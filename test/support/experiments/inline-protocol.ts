/** Experiments whose protocol is written inline in a test, for use with `run`, `search`, and `explore`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExperimentInput } from '../../../pkg/lab/index.ts';
import { temporaryFolders } from '../temporary.ts';

export interface InlineFields {
  /** The `protocol` section, except for `protocol.file`. */
  readonly protocol?: object;
  readonly nodes?: object;
  readonly network?: object;
  readonly faults?: object;
}

/**
 * Returns a function that saves protocol source code to a temporary file and builds an experiment for it. By default,
 * the experiment simulates two nodes.
 */
export function inlineProtocols(): (code: string, fields?: InlineFields) => ExperimentInput {
  const folder = temporaryFolders();
  return (code, { protocol, ...fields } = {}) => {
    const file = join(folder(), 'protocol.mjs');
    writeFileSync(file, code);
    const defaults = { experiment: 'protocol', engine: 'sim', seed: 1, nodes: { count: 2 } };
    return { ...defaults, ...fields, protocol: { file, ...protocol } } as ExperimentInput;
  };
}
