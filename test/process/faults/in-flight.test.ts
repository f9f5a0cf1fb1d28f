/** Over TCP, messages sent before a crash must still arrive, even if the receiver is paused at the time. */
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import {
  ProcessWorkspace,
  HANG_TIMEOUT_MS,
  fiveNodes,
  readTrace,
} from '../../support/processes/lab-process.ts';

describe('messages in flight', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
  });
  afterEach(() => bench.clear());

  /**
   * Pauses n5 for longer than the connection timeout while n2 crashes. Returns how many messages n2 sent to n5, and how
   * many arrived.
   */
  async function flow(plan: readonly object[], others: readonly object[]): Promise<number[]> {
    const pause = { fault: 'pause', nodes: ['n5'], atRound: 0, forMs: 3000 };
    const changes = {
      network: { delayMs: 40 },
      trace: { level: 'full' },
      faults: { ...(plan.length > 0 && { plan }), schedule: [pause, ...others] },
    };
    const file = bench.experiment('test.yaml', fiveNodes(changes));
    const run = bench.lab('run', ['--config', file, '--json', '--quiet', '--out', 'out']);
    const result = await run.result(2 * HANG_TIMEOUT_MS);
    expect(result.verdict, run.transcript()).to.equal('pass');
    const trace = readTrace(bench.path('out'));
    const sent = trace.filter(
      ({ node, kind, to }) => node === 'n2' && kind === 'send' && to === 'n5',
    );
    const came = trace.filter(
      ({ node, kind, from }) => node === 'n5' && kind === 'receive' && from === 'n2',
    );
    return [sent.length, came.length];
  }

  it("reach a paused receiver after their sender's planned crash", async () => {
    // n2 sends four messages per round, and the last goes to n5. Crashing after 12 sends means that it has sent n5
    // three messages.
    const [sent, came] = await flow([{ node: 'n2', afterSends: 12 }], []);
    expect(sent).to.equal(3);
    expect(came).to.equal(sent);
  });

  it('reach a paused receiver after their sender is killed', async () => {
    const [sent = 0, came] = await flow([], [{ fault: 'crash', nodes: ['n2'], atRound: 3 }]);
    expect(sent).to.be.above(1);
    // Allow one missing message, because the node reports each send to the master first and may be killed before it
    // actually sends.
    expect(came).to.be.within(sent - 1, sent);
  });
});
