import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../pkg/core/ids.ts';
import { agreementPlan, virtualRun } from '../../../support/master/virtual-run.ts';

const [N1, N3] = [nodeId('n1'), nodeId('n3')];

describe("a run's live controls", () => {
  for (const [action, news] of [
    [{ kind: 'crash' }, 'gone'],
    [{ kind: 'restart' }, 'gone'],
    [{ kind: 'pause' }, 'pause'],
    [{ kind: 'partition', direction: 'both' }, 'links'],
  ] as const) {
    it(`settle only when a ${action.kind} and its end have reached every node`, async () => {
      const seen: object[] = [];
      await virtualRun({
        ...agreementPlan(1),
        async during(control, nodes) {
          for (const act of [() => control.inject(action, [N3]), () => control.heal()]) {
            await act();
            await control.settled();
            const victim = nodes.processOf(N3)!;
            seen.push({
              runs: victim.isAlive && !victim.isStopped && victim.has('go'),
              isKnown: nodes.processOf(N1)!.has(news),
            });
          }
        },
      });
      expect(seen).to.deep.equal([
        { runs: action.kind === 'partition', isKnown: true },
        { runs: action.kind !== 'crash', isKnown: true },
      ]);
    });
  }

  it("don't settle if the run times out before a node is back", async () => {
    let outcome: unknown;
    const { orderly } = await virtualRun({
      ...agreementPlan(1, { master: { runMs: 500 } }),
      async during(control, nodes) {
        nodes.bootMs = 1000;
        await control.inject({ kind: 'restart' }, [N1]);
        await control.heal();
        outcome = await control.settled().catch(String);
      },
    });
    expect(outcome).to.include('timed out');
    expect(orderly).to.equal(false);
  });

  it('make a fault permanent when the callback returns, and no sooner', async () => {
    const { cause, runMs } = await virtualRun({
      ...agreementPlan(1),
      async during(control, _, wait) {
        await control.inject({ kind: 'pause' }, [N1]);
        await wait(5000);
      },
    });
    expect(cause).to.match(/quorum|cut off n1/);
    expect(runMs).to.be.within(5000, 10_000);
  });

  it('let a callback finish after all nodes have decided, even without a quorum', async () => {
    const { orderly, cause } = await virtualRun({
      ...agreementPlan(1, { faults: { allowOverBudget: true } }),
      async during(control, _, wait) {
        await wait(100);
        await control.inject({ kind: 'crash' }, [N1, N3], { isStrict: true });
        await wait(5000);
      },
    });
    expect(orderly, cause).to.equal(true);
  });
});
