/** TCP runs in which the fault schedule repeatedly kills and pauses nodes. */
import { join } from 'node:path';
import { expect } from 'chai';
import { beforeEach, describe, it } from 'mocha';
import type { AgreementResult as Result } from '../../../pkg/kinds/agreement/result.ts';
import {
  COMMON_FAULTS,
  deadIn,
  experimentsWith,
  twice,
} from '../../support/experiments/repeated-faults.ts';
import { longIf, quickOrLong } from '../../support/effort.ts';
import { fiveNodes, readTrace } from '../../support/processes/lab-process.ts';
import { tcpRun } from '../../support/processes/tcp-run.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import type { Result as AnyResult } from '../../../pkg/experiment/experiment.ts';

const fates = ({ nodes }: Result): string[] =>
  nodes.map(
    ({ id, fate, decision }) => `${id} ${fate} ${decision === null ? 'silent' : 'decided'}`,
  );

describe('a node that fails more than once over TCP', () => {
  const folder = temporaryFolders();
  let out = '';
  beforeEach(() => {
    out = join(folder(), 'run');
  });

  async function pass(schedule: readonly object[], delayMs: number): Promise<Result> {
    const changes = { network: { delayMs }, faults: { schedule } };
    const result = await tcpRun(fiveNodes(changes), out);
    expect(result.verdict, JSON.stringify(result.checks)).to.equal('pass');
    return result;
  }

  const births = (): unknown[] =>
    readTrace(out).flatMap(({ kind, id }) => (kind === 'back' ? [id] : []));

  it("recovers from repeated restarts, including one while it's booting", async () => {
    const restarts = [50, 90, 130, 900].map((atMs) => ({ atMs, forMs: 1 }));
    const schedule = restarts.map((when) => ({ fault: 'restart', nodes: ['n1'], ...when }));
    const result = await pass(schedule, 100);
    expect(fates(result)[0]).to.equal('n1 correct decided');
    expect(births()).to.include('n1');
  });

  // These runs combine several kinds of fault, because the simulator tests already cover each kind separately.
  for (const [index, name] of Object.keys(experimentsWith(1)).entries()) {
    const kinds = faultsFor(index);
    longIf(index !== 2)(
      `is tolerated by the ${name} experiment when each of these faults occurs twice: ${kinds.join(', ')}`,
      async () => {
        const experiment = experimentsWith(kinds.length + 2)[name];
        const schedule = kinds.flatMap((fault, node) => twice(fault, `n${node + 1}`));
        const result: AnyResult = await tcpRun({ ...experiment, faults: { schedule } }, out);
        const failed = result.checks.filter(({ verdict }) => verdict === 'fail');
        expect(failed, result.cause).to.deep.equal([]);
        const begun = result.faults
          .filter(({ atMs }) => atMs !== undefined)
          .map(({ kind }) => kind);
        expect(begun.toSorted()).to.deep.equal(kinds.flatMap((kind) => [kind, kind]).toSorted());
        expect(deadIn(readTrace(out))).to.deep.equal(['n1']);
      },
    );
  }
});

/**
 * Chooses the kinds of fault to inject into an experiment, one kind per node. The agreement experiment gets every kind,
 * because it waits for every node and so exposes any fault that doesn't heal. The other experiments each get a crash
 * and a share of the remaining kinds. Under `test:long`, every experiment gets every kind.
 */
function faultsFor(experiment: number): readonly (typeof COMMON_FAULTS)[number][] {
  const [crash = 'crash', ...others] = COMMON_FAULTS;
  const some = others.filter((_, index) => index % 3 === experiment - 1);
  return [crash, ...(experiment === 0 ? others : quickOrLong(some, others))];
}
