/** Nothing outside a simulation may change its verdict. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import type { EngineContext } from '../../../pkg/lab/engine.ts';
import { resolveRun } from '../../../pkg/lab/resolve.ts';
import { simEngine } from '../../../pkg/lab/sim/simulate.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { userCodeTimeouts } from '../../../pkg/user-code/sandbox/timeouts.ts';

const [inline, folder] = [inlineProtocols(), temporaryFolders()];

describe('a simulation', () => {
  it('keeps its verdict and its records if a reader blocks it for longer than a step may take', async () => {
    const experiment = inline(
      `export default { start: (node) => node.after(1, 'go'), timer(node) { node.log('tick'); node.after(1, 'go'); } };`,
      { protocol: { forMs: 50 } },
    );
    const config = loadConfig({ file: join(folder(), 'x.yaml'), text: JSON.stringify(experiment) });
    const recordsOf = async (blockMs: number) => {
      const records: TraceRecord[] = [];
      const observe: EngineContext['observe'] = (event) => {
        if (event.kind !== 'record' || records.push(event.record) !== 20) return;
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, blockMs);
      };
      await simEngine({ fast: false })(await resolveRun(config, 1), {
        observe,
        signal: new AbortController().signal,
        log: () => undefined,
      });
      return records;
    };
    expect(await recordsOf(userCodeTimeouts.stepMs + 500)).to.deep.equal(await recordsOf(0));
  });

  it("can't read the real clock through Temporal", () => {
    const experiment = inline(
      'export default { start: (node) => node.decide(`${Temporal.Now.instant()}`) };',
    );
    const file = join(folder(), 'temporal.yaml');
    writeFileSync(file, JSON.stringify(experiment));
    const args = [join(REPO_ROOT, 'cmd/run.js'), file, '--out', join(folder(), 'out')];
    const { status, stdout } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    expect(status).to.equal(1);
    expect(stdout).to.include('Temporal.Now is not available');
  });
});
