/**
 * Tests the master in virtual time by injecting a crash, a restart, a pause, or Ctrl-C at every millisecond of a run.
 */
import { expect } from 'chai';
import { before, describe, it } from 'mocha';
import { nodeId } from '../../../../pkg/core/ids.ts';
import { expectMentions } from '../../../support/facts.ts';
import type { ScriptedNodes } from '../../../support/master/scripted-nodes.ts';
import {
  agreementPlan,
  virtualRun,
  type Intervention,
  type VirtualRun,
} from '../../../support/master/virtual-run.ts';
import { Timeline } from '../../../../pkg/trace/timeline.ts';
import { Random } from '../../../../pkg/core/random.ts';

const [N1, N2, N3] = [nodeId('n1'), nodeId('n2'), nodeId('n3')];

const between = (first: number, last: number): number[] =>
  Array.from({ length: last - first + 1 }, (_, i) => first + i);

const signal = (
  atMs: number,
  name: Parameters<ScriptedNodes['signal']>[1],
  id = N2,
): Intervention => [atMs, (nodes) => nodes.signal(id, name)];

const link = (atMs: number, isLinked: boolean): Intervention => [
  atMs,
  (nodes) => nodes.setLink(nodes.processOf(N2)!, isLinked),
];

const scheduled = (f: number, ...schedule: readonly object[]) =>
  agreementPlan(f, {
    faults: { schedule: schedule.map((entry) => ({ nodes: ['n2'], ...entry })) },
  });

const deciders = ({ records }: VirtualRun): string[] =>
  records.flatMap(({ kind, node }) => (kind === 'decide' ? [node] : [])).toSorted();

/** Runs a test case at each given time and returns the outcomes in order, merging consecutive duplicates. */
async function outcomesAt(
  moments: readonly number[],
  outcomeAt: (atMs: number) => Promise<string>,
): Promise<string[]> {
  const outcomes: string[] = [];
  for (const atMs of moments) {
    const outcome = await outcomeAt(atMs).catch((error: Error) => {
      error.message = `at ${atMs} ms: ${error.message}`;
      throw error;
    });
    if (outcome !== outcomes.at(-1)) outcomes.push(outcome);
  }
  return outcomes;
}

const summaryOf = ({ orderly, fates, times }: VirtualRun): string =>
  [times.running === undefined ? 'never began' : orderly ? 'orderly' : 'cut short', ...fates].join(
    ', ',
  );

describe('the master in virtual time', () => {
  const plan = agreementPlan(1);
  /**
   * The times at which to inject a fault. `always` lists every millisecond of a fault-free run, including startup and
   * shutdown. `running` lists every millisecond of the experiment itself, counted from `began`, the time at which it
   * starts.
   */
  let [always, running, began] = [[0], [0], 0];

  before(async () => {
    const { times } = await virtualRun(plan);
    began = times.running!;
    [always, running] = [between(0, times.over!), between(0, times.ending! - began + 2)];
  });

  it('completes a fault-free experiment and lets the nodes exit on their own', async () => {
    const run = await virtualRun(plan);
    expect([summaryOf(run), deciders(run), run.nodes.reaped]).to.deep.equal([
      'orderly',
      [N1, N2, N3],
      [],
    ]);
    expect([run.startupMs, run.runMs]).to.deep.equal([began, run.times.ending! - began]);
    expect(always).to.have.length.within(30, 100);
  });

  describe('with a crash at any moment', () => {
    for (const victim of [N1, N3]) {
      it(`continues and notifies the survivors when ${victim} crashes within the fault budget`, async () => {
        const outcomes = await outcomesAt(always, async (atMs) => {
          const run = await virtualRun(plan, signal(atMs, 'SIGKILL', victim));
          if (run.times.running === undefined) expectMentions(run.cause, victim, 'SIGKILL');
          else expect(deciders(run)).to.include(N2);
          const isEarly = run.fates.length > 0 && atMs < run.times.ending! - 5;
          if (isEarly)
            expect(run.nodes.processOf(N2)!.heard).to.deep.include({ kind: 'gone', id: victim });
          return summaryOf(run);
        });
        expect(outcomes).to.deep.equal(['never began', `orderly, gone ${victim}!`, 'orderly']);
      });
    }

    it('aborts the run when the fault budget is exceeded, unless the experiment has already finished', async () => {
      const strict = agreementPlan(0);
      const outcomes = await outcomesAt(always, async (atMs) => {
        const run = await virtualRun(strict, signal(atMs, 'SIGKILL'));
        if (!run.orderly) expectMentions(run.cause, N2, 'SIGKILL');
        return summaryOf(run);
      });
      expect(outcomes).to.deep.equal([
        'never began',
        'cut short, gone n2!',
        'orderly, gone n2!',
        'orderly',
      ]);
    });

    it('records a scheduled crash as planned and notifies the survivors before ending', async () => {
      const outcomes = await outcomesAt(running, async (atMs) => {
        const run = await virtualRun(scheduled(1, { fault: 'crash', atMs }));
        const hasBegun = run.records.some(({ kind }) => kind === 'fault');
        expect(run.nodes.processOf(N1)!.has('gone')).to.equal(hasBegun);
        return summaryOf(run);
      });
      expect(outcomes).to.deep.equal(['orderly, gone n2', 'orderly']);
    });

    it("doesn't mistake an unplanned crash for the scheduled one", async () => {
      const crashing = scheduled(1, { fault: 'crash', atMs: 5 });
      const run = await virtualRun(crashing, signal(began + 4, 'SIGTERM'));
      expect(summaryOf(run)).to.equal('orderly, gone n2!');
    });
  });

  describe('with a restart at any moment @slow', () => {
    for (const forMs of [1, 10, 1990, 2001]) {
      it(`lets the node rejoin after ${forMs} ms`, async () => {
        const outcomes = await outcomesAt(running, async (atMs) => {
          const run = await virtualRun(scheduled(1, { fault: 'restart', atMs, forMs }));
          expect(deciders(run)).to.deep.equal([N1, N2, N3]);
          if (run.fates.includes('back n2')) {
            const told = run.nodes.processOf(N1)!.heard.map(({ kind }) => kind);
            expect(told.filter((kind) => kind === 'gone' || kind === 'back')).to.deep.equal([
              'gone',
              'back',
            ]);
          }
          return summaryOf(run);
        });
        expect(outcomes).to.deep.equal(['orderly, gone n2, back n2', 'orderly']);
      });
    }

    it("lets the node rejoin even if it's restarted again while it's still starting up", async () => {
      const outcomes = await outcomesAt(between(3, 30), async (atMs) => {
        const restarts = [2, atMs].map((ms) => ({ fault: 'restart', atMs: ms, forMs: 1 }));
        const run = await virtualRun(scheduled(1, ...restarts));
        expect(deciders(run)).to.deep.equal([N1, N2, N3]);
        return summaryOf(run);
      });
      expect(outcomes).to.deep.equal([
        'orderly, gone n2, back n2',
        'orderly, gone n2, back n2, gone n2, back n2',
      ]);
    });

    it('cancels a pending restart when a scheduled crash follows', async () => {
      const outcomes = await outcomesAt(between(3, 30), async (atMs) => {
        const faults = [
          { fault: 'restart', atMs: 2, forMs: 5 },
          { fault: 'crash', atMs },
        ];
        const run = await virtualRun(scheduled(1, ...faults));
        expect(deciders(run)).to.deep.equal([N1, N3]);
        return summaryOf(run);
      });
      expect(outcomes).to.deep.equal(['orderly, gone n2', 'orderly, gone n2, back n2, gone n2']);
    });

    it('notifies the restarted node of a crash that it missed', async () => {
      const restarting = scheduled(2, { fault: 'restart', atMs: 2, forMs: 5 });
      const start = (await virtualRun(restarting)).times.running!;
      const outcomes = await outcomesAt(between(start + 1, start + 30), async (atMs) => {
        const run = await virtualRun(restarting, signal(atMs, 'SIGKILL', N3));
        expect(run.nodes.processOf(N2)!.heard).to.deep.include({
          kind: 'notice',
          id: N3,
          isAlive: false,
        });
        return summaryOf(run);
      });
      expect(outcomes.slice(-2)).to.deep.equal([
        'orderly, gone n2, gone n3!, back n2',
        'orderly, gone n2, back n2, gone n3!',
      ]);
    });

    it('tells the restarted node where to resume numbering its trace records', async () => {
      const slow = { fault: 'pause', nodes: ['n3'], atMs: 0, forMs: 100 };
      const run = await virtualRun(scheduled(1, slow, { fault: 'restart', atMs: 40, forMs: 5 }));
      expect(run.nodes.processOf(N2)!.resume).to.deep.equal({
        records: 1,
        persisted: 1,
        restarts: 1,
        restart: 1,
      });
    });
  });

  describe('with a pause at any moment @slow', () => {
    for (const forMs of [1, 10, 20_000]) {
      it(`resumes the node after ${forMs} ms without declaring it dead`, async () => {
        const outcomes = await outcomesAt(running, async (atMs) => {
          const run = await virtualRun(scheduled(1, { fault: 'pause', atMs, forMs }));
          expect([deciders(run), run.nodes.reaped]).to.deep.equal([[N1, N2, N3], []]);
          return `${summaryOf(run)}${run.runMs >= 20_000 ? ', late' : ''}`;
        });
        expect(outcomes).to.deep.equal([...(forMs > 10 ? ['orderly, late'] : []), 'orderly']);
      });
    }

    it('reports what it was waiting for when an external SIGSTOP freezes a node permanently @slow', async () => {
      const patient = agreementPlan(1, { master: { joinMs: 1500 } });
      const outcomes = await outcomesAt(always, async (atMs) => {
        const run = await virtualRun(patient, signal(atMs, 'SIGSTOP'));
        expect(run.times.over).to.be.below(20_000);
        if (run.orderly) return summaryOf(run);
        expect(run.cause.match(/\bn\d\b/g)).to.deep.equal([N2]);
        return /join|connect|counts/.exec(run.cause)![0];
      });
      expect(outcomes).to.deep.equal(['join', 'connect', 'orderly, gone n2!', 'counts', 'orderly']);
    });

    it('waits for an externally stopped node that resumes in time', async () => {
      const outcomes = await outcomesAt(always, async (atMs) => {
        const run = await virtualRun(plan, signal(atMs, 'SIGSTOP'), signal(4000, 'SIGCONT'));
        expect(deciders(run)).to.deep.equal([N1, N2, N3]);
        return summaryOf(run);
      });
      expect(outcomes).to.deep.equal(['orderly']);
    });

    it('ends the run after master.runMs and names the stalled node', async () => {
      const run = await virtualRun(
        agreementPlan(1, { master: { runMs: 3000 } }),
        signal(began + 1, 'SIGSTOP'),
      );
      expect([summaryOf(run), run.runMs, deciders(run)]).to.deep.equal([
        'cut short',
        3000,
        [N1, N3],
      ]);
      expectMentions(run.cause, 3000, N2);
    });
  });

  for (const [downMs, outcome] of [
    [1999, 'orderly'],
    [2001, 'orderly, gone n2!'],
  ] as const) {
    it(`declares a node dead only if its link is down for more than 2 s (down for ${downMs} ms)`, async () => {
      const slow = scheduled(1, { fault: 'pause', nodes: ['n3'], atMs: 0, forMs: 3000 });
      expect(
        summaryOf(await virtualRun(slow, link(began + 1, false), link(began + 1 + downMs, true))),
      ).to.equal(outcome);
    });
  }

  describe('when the whole run freezes', () => {
    for (const [cause, minMs] of [
      ['stop', 300],
      ['sleep', 3000],
      ['work', 300],
    ] as const) {
      it(`marks no node as failed, and records ${cause === 'work' ? 'no suspension if the master was only busy' : `the time suspended after ${cause === 'stop' ? 'Ctrl-Z' : 'system sleep'}`}`, async () => {
        const random = Random.fromSeed(1).fork(cause);
        await outcomesAt(running.slice(1, -3), async (atMs) => {
          const ms = minMs + random.integer(100_000);
          const run = await virtualRun(plan, [
            began + atMs,
            (_, __, machine) => machine.stall(ms, cause),
          ]);
          expect(run.fates).to.deep.equal([]);
          const { suspendedMs } = Timeline.of(run.records);
          if (cause === 'work') expect(suspendedMs).to.equal(0);
          else expect(suspendedMs).to.be.within(ms, ms + 100);
          return '';
        });
      });
    }
  });

  describe('with Ctrl-C at any moment', () => {
    const faults = [
      { fault: 'restart', atMs: 2, forMs: 5 },
      { fault: 'pause', nodes: ['n3'], atMs: 1, forMs: 30 },
    ];
    for (const [name, hitsNodes, interrupted] of [
      ['the signal reaches only the master', false, plan],
      ['the signal also kills the nodes', true, plan],
      ['a restart and a pause are in progress', false, scheduled(1, ...faults)],
    ] as const) {
      it(`ends within a second and reports no unplanned crashes when ${name}`, async () => {
        const outcomes = await outcomesAt(between(0, 80), async (atMs) => {
          const run = await virtualRun(interrupted, [
            atMs,
            (nodes, master) => {
              master.abort('SIGINT');
              for (const id of hitsNodes ? [N1, N2, N3] : []) nodes.signal(id, 'SIGINT' as never);
            },
          ]);
          expect(run.times.over).to.be.below(atMs + 1000);
          expect(run.fates.filter((fate) => fate.endsWith('!'))).to.deep.equal([]);
          if (!run.orderly) expect(run.cause).to.equal('SIGINT');
          return summaryOf({ ...run, fates: [] });
        });
        expect(outcomes).to.deep.equal(['never began', 'cut short', 'orderly']);
      });
    }
  });
});

describe("a master that can't measure a node's clock", () => {
  for (const isRestart of [false, true])
    it(`ends the run instead of trusting the clock${isRestart ? ' of a restarted process' : ''}`, async () => {
      const plan = scheduled(1, { fault: 'restart', atMs: 5, forMs: 5 });
      const { orderly, times } = await virtualRun(plan);
      expect(orderly).to.equal(true);
      const run = await virtualRun(plan, [
        isRestart ? times.running! + 1 : 0,
        (nodes) => nodes.unmeasurable.add(N2),
      ]);
      expect(run.orderly).to.equal(false);
      expectMentions(run.cause, 'n2', 'clocks');
    });
});
