/** Builds experiments from the source code of a protocol. */
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ExperimentInput } from '../../../pkg/config/experiment-input.ts';
import { REPO_ROOT } from '../repository.ts';
import { temporaryFolders } from '../temporary.ts';

/** Over TCP, a fixed length races with the machine. These settings end a run after its last request or fault instead. */
export const UNTIL_SETTLED = { 'protocol.forMs': null, 'protocol.settleMs': 100 };

/** These settings end a run when its nodes have decided. */
export const UNTIL_DECIDED = { 'protocol.forMs': null };

/** Returns functions that build experiments in temporary folders. */
export function protocolExperiments() {
  const newFolder = temporaryFolders();

  /** Saves the files to a new folder, and returns an experiment that simulates their protocol for one second. */
  function experimentWith(files: Record<string, string>, fields = {}): ExperimentInput {
    const folder = newFolder();
    copyFileSync(
      join(REPO_ROOT, 'examples/protocol/murmuration.py'),
      join(folder, 'murmuration.py'),
    );
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    }
    const protocol = {
      ...('p.py' in files
        ? { program: ['python3', join(folder, 'p.py')] }
        : { file: join(folder, 'p.mjs') }),
      ...('checks.mjs' in files && { checks: join(folder, 'checks.mjs') }),
      forMs: 1000,
      f: 1,
    };
    return {
      experiment: 'protocol',
      engine: 'sim',
      seed: 1,
      nodes: { inputs: [1, 2, 3] },
      protocol,
      ...fields,
    };
  }

  const javascript = (code: string, fields = {}) => experimentWith({ 'p.mjs': code }, fields);
  const python = (code: string, fields = {}) =>
    experimentWith({ 'p.py': `from murmuration import Node, run\n${code}\n` }, fields);
  return { experimentWith, javascript, python };
}
