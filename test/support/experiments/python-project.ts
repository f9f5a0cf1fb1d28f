/** Writes a Python protocol and a checks file, as a user would. */
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPO_ROOT } from '../repository.ts';

interface Parts {
  /** A statement at the script's top level. */
  readonly top?: string;
  /** The statements of `start` and `message`. `HERE` is the project's folder. */
  readonly start?: string;
  readonly message?: string;
  /** Whether `start` also decides. A run over TCP should end that way, instead of after a fixed time. */
  readonly decides?: boolean;
  /** The statement of a check called `own`. */
  readonly check?: string;
  /** The members of the file in `protocol.checks`. */
  readonly shared?: string;
}

export function pythonProject(
  folder: string,
  { top = '', start = 'pass', message = 'pass', decides, check, shared }: Parts,
) {
  const [script, checks] = [join(folder, 'mine.py'), join(folder, 'checks.mjs')];
  copyFileSync(join(REPO_ROOT, 'examples/protocol/murmuration.py'), join(folder, 'murmuration.py'));
  writeFileSync(checks, `export default { ${shared ?? ''} };`);
  writeFileSync(
    script,
    `#!/usr/bin/env python3
import array, collections, math, os
from murmuration import Node, run
HERE = os.path.dirname(__file__)${top && `\n${top}`}
class Mine(Node):
    def start(self, saved=None): ${start}${decides ? '; self.decide(1)' : ''}
    def message(self, message, sender): ${message}
def own(run):
    ${check ?? 'pass'}
run(Mine${check === undefined ? '' : ', {"own": own}'})
`,
    { mode: 0o755 },
  );
  return {
    experiment: 'protocol' as const,
    seed: 1,
    nodes: { count: 2 },
    protocol: {
      program: ['python3', script],
      ...(!decides && { forMs: 200 }),
      ...(shared !== undefined && { checks }),
    },
  };
}
