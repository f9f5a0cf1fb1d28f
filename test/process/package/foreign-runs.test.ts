/**
 * When you open someone else's run folder, its custom checks run in a sandbox, so they can't write files or start
 * processes.
 */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { recheckStored, pageOfStored } from '../../../pkg/lab/stored/recheck.ts';
import { StoredRun } from '../../../pkg/lab/stored/stored-run.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('the code in a run folder', () => {
  const folder = temporaryFolders();

  async function ranWith(act: string): Promise<{ readonly out: string; readonly mark: string }> {
    const base = folder();
    const [out, mark] = [join(base, 'out'), join(base, 'mark')];
    // The check tries to reach the host's `process` object through its arguments.
    const code = `export default {
      start: (node) => node.decide(1),
      checks: {
        harmless: () => true,
        curious({ ids }) {
          const { getBuiltinModule } = ids.constructor.constructor('return process')();
          ${act.replace('MARK', JSON.stringify(mark))};
        },
      },
    };`;
    writeFileSync(join(base, 'gift.mjs'), code);
    const experiment = {
      experiment: 'protocol',
      protocol: { file: './gift.mjs' },
      nodes: { count: 2 },
    } as const;
    await run(experiment, { engine: 'sim', seed: 1, baseFolder: base, out });
    expect(existsSync(mark), 'the run itself has all rights').to.equal(true);
    rmSync(mark);
    return { out, mark };
  }

  for (const [what, act] of Object.entries({
    "can't write a file": `getBuiltinModule('node:fs').writeFileSync(MARK, '')`,
    "can't start a process": `getBuiltinModule('node:child_process').execFileSync('touch', [MARK])`,
  })) {
    it(`${what} when the run is rechecked or its report is rendered`, async () => {
      const { out, mark } = await ranWith(act);
      const { checks } = recheckStored(StoredRun.open(out));
      const verdicts = Object.fromEntries(checks.map(({ name, verdict }) => [name, verdict]));
      expect(verdicts).to.include({ harmless: 'pass', curious: 'unknown', 'no-errors': 'pass' });
      expect(pageOfStored(StoredRun.open(out)).figures.length).to.be.above(0);
      expect(existsSync(mark)).to.equal(false);
    });
  }
});
