/** Tests fault schedules against a fake clock and a fake `FaultPort`. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis, nodeId, type NodeId } from '../../../../pkg/core/ids.ts';
import type { Fact } from '../../../../pkg/core/process.ts';
import type { ScheduledFault } from '../../../../pkg/faults/schedule.ts';
import { FaultRunner } from '../../../../pkg/lab/faults/fault-runner.ts';

const [N1, N2] = [nodeId('n1'), nodeId('n2')];

interface Course {
  /** How early timers fire. */
  readonly earlyMs?: number;
  /** The time at which the run ends. */
  readonly endAt?: number;
  /** Collects the trace events. */
  readonly records?: Fact[];
  /**
   * Called whenever a node is revived. It receives the stranded nodes, which are those that the run would stop waiting
   * for at that moment.
   */
  readonly onRevive?: (stranded: readonly NodeId[]) => void;
}

/** Runs until no timers remain or the run ends. Returns each action with its time, rounded to 0.1 ms. */
function carriedOut(
  faults: readonly ScheduledFault[],
  { earlyMs = 0, endAt = Infinity, records = [], onRevive }: Course = {},
): string[] {
  const done: string[] = [];
  const timers: { at: number; callback: () => void }[] = [];
  let now = 0;
  const note = (what: string): void => void done.push(`${what} at ${now.toFixed(1)}`);
  const runner = new FaultRunner(faults, {
    now: () => millis(now),
    // Node's timers use whole milliseconds, so they wait at least 1 ms and can fire up to 1 ms early.
    after: (delay, callback) => {
      timers.push({ at: now + Math.max(delay - earlyMs, 1), callback });
    },
    kill: (id, forNow) => note(`kill ${id}${forNow ? ' for now' : ''}`),
    revive: (id) => {
      note(`revive ${id}`);
      onRevive?.(
        runner.strandedNodes(new Set([N1, N2])).concat(runner.strandedNodes(new Set([N2]))),
      );
    },
    suspend: (id) => note(`suspend ${id}`),
    resume: (id) => note(`resume ${id}`),
    burn: (id, on) => note(`burn ${id} ${on ? 'on' : 'off'}`),
    setLinks: (links) => note(`links ${links.map(({ action }) => action.kind).join('+')}`),
    record: (fact) => void records.push(fact),
  });
  runner.begin();
  for (;;) {
    const next = timers.toSorted((a, b) => a.at - b.at)[0];
    if (next === undefined) return done;
    if (next.at > endAt) {
      now = endAt;
      runner.catchUp(millis(endAt));
      runner.end();
      return done;
    }
    timers.splice(timers.indexOf(next), 1);
    now = next.at;
    next.callback();
  }
}

const at = (ms: number): ScheduledFault['when'] => ({ kind: 'time', ms });

describe('FaultRunner', () => {
  it("doesn't start or heal faults ahead of schedule when timers fire early", () => {
    const faults: ScheduledFault[] = [
      { action: { kind: 'pause' }, nodes: [N1], when: at(5), forMs: 20 },
      { action: { kind: 'loss', share: 1 }, nodes: [N1], when: at(7), forMs: 20 },
    ];
    expect(carriedOut(faults, { earlyMs: 0.3 })).to.deep.equal([
      'suspend n1 at 5.7',
      'links loss at 7.7',
      'resume n1 at 25.7',
      'links  at 27.7',
    ]);
  });

  it('resumes a node only after the last of its overlapping pauses ends', () => {
    const pause = { kind: 'pause' } as const;
    const faults: ScheduledFault[] = [
      { action: pause, nodes: [N1, N2], when: at(1), forMs: 10 },
      { action: pause, nodes: [N2], when: at(5), forMs: 20 },
    ];
    expect(carriedOut(faults).filter((what) => what.startsWith('resume'))).to.deep.equal([
      'resume n1 at 11.0',
      'resume n2 at 25.0',
    ]);
  });

  it('keeps a node under CPU load until the last of its overlapping "burn" faults ends', () => {
    const burn = { kind: 'burn' } as const;
    const faults: ScheduledFault[] = [
      { action: burn, nodes: [N1, N2], when: at(1), forMs: 10 },
      { action: burn, nodes: [N2], when: at(5), forMs: 20 },
      // This pause ends independently and doesn't extend the CPU load.
      { action: { kind: 'pause' }, nodes: [N1], when: at(2), forMs: 30 },
    ];
    expect(carriedOut(faults)).to.deep.equal([
      'burn n1 on at 1.0',
      'burn n2 on at 1.0',
      'suspend n1 at 2.0',
      'burn n2 on at 5.0',
      'burn n1 off at 11.0',
      'burn n2 off at 25.0',
      'resume n1 at 32.0',
    ]);
  });

  it("doesn't report any node as stranded while it revives several nodes from one schedule entry", () => {
    const stranded: NodeId[] = [];
    const restart = { kind: 'restart' } as const;
    const faults = [{ action: restart, nodes: [N1, N2], when: at(1), forMs: 20 }];
    const done = carriedOut(faults, { onRevive: (ids) => void stranded.push(...ids) });
    expect(done.filter((what) => what.startsWith('revive'))).to.have.length(2);
    expect(stranded).to.deep.equal([]);
  });

  it('revives a node only when the most recent fault that killed it ends', () => {
    const restart = { kind: 'restart' } as const;
    const faults: ScheduledFault[] = [
      { action: restart, nodes: [N1, N2], when: at(1), forMs: 20 },
      { action: restart, nodes: [N1], when: at(5), forMs: 30 },
      { action: { kind: 'crash' }, nodes: [N2], when: at(9) },
    ];
    expect(carriedOut(faults)).to.deep.equal([
      'kill n1 for now at 1.0',
      'kill n2 for now at 1.0',
      'kill n1 for now at 5.0',
      'kill n2 at 9.0',
      'revive n1 at 35.0',
    ]);
  });

  it('marks a crash as temporary only if a restart is scheduled later', () => {
    const faults: ScheduledFault[] = [
      { action: { kind: 'crash' }, nodes: [N1], when: at(1) },
      { action: { kind: 'restart' }, nodes: [N1], when: at(5), forMs: 2 },
      { action: { kind: 'crash' }, nodes: [N1], when: at(9) },
    ];
    expect(carriedOut(faults)).to.deep.equal([
      'kill n1 for now at 1.0',
      'kill n1 for now at 5.0',
      'revive n1 at 7.0',
      'kill n1 at 9.0',
    ]);
  });

  it("resumes a restarted node on time, even if a pause of its previous process hasn't ended", () => {
    const pause = { kind: 'pause' } as const;
    const faults: ScheduledFault[] = [
      { action: pause, nodes: [N1], when: at(1), forMs: 50 },
      { action: { kind: 'restart' }, nodes: [N1], when: at(5), forMs: 2 },
      { action: pause, nodes: [N1], when: at(9), forMs: 3 },
    ];
    expect(carriedOut(faults)).to.include('resume n1 at 12.0');
  });

  it('heals open-ended faults when the run ends and flags them in the trace', () => {
    const records: Fact[] = [];
    const faults: ScheduledFault[] = [
      { action: { kind: 'burn' }, nodes: [N1], when: at(1) },
      { action: { kind: 'pause' }, nodes: [N2], when: at(1), forMs: 3 },
      { action: { kind: 'restart' }, nodes: [N2], when: at(9), forMs: 3 },
    ];
    expect(carriedOut(faults, { endAt: 10, records })).to.deep.equal([
      'burn n1 on at 1.0',
      'suspend n2 at 1.0',
      'resume n2 at 4.0',
      'kill n2 for now at 9.0',
      // n2 isn't revived, because the run has ended.
      'burn n1 off at 10.0',
    ]);
    const [burn, pause, restart] = faults.map(({ action, nodes }, entry) => ({
      kind: 'fault',
      entry,
      action,
      nodes,
    }));
    expect(records).to.deep.equal([
      { ...burn, turn: 'begin' },
      { ...pause, turn: 'begin' },
      { ...pause, turn: 'heal' },
      { ...restart, turn: 'begin' },
      { ...burn, turn: 'heal', over: true },
    ]);
  });
});

const pauseAt = (ms: number, forMs: number): ScheduledFault => ({
  action: { kind: 'pause' },
  nodes: [N1],
  when: { kind: 'time', ms },
  forMs,
});

function lateRunner(faults: readonly ScheduledFault[]) {
  const state = { now: 0, turns: [] as string[], timers: [] as (() => void)[] };
  const runner = new FaultRunner(faults, {
    now: () => millis(state.now),
    after: (_, callback) => void state.timers.push(callback),
    kill() {},
    revive() {},
    suspend() {},
    resume() {},
    burn() {},
    setLinks() {},
    record: ({ turn, entry }) => void state.turns.push(`${turn} ${entry}`),
  });
  runner.begin();
  return { state, runner };
}

describe('FaultRunner on a busy machine', () => {
  it('starts faults scheduled for 0 ms before begin() returns', () => {
    expect(lateRunner([pauseAt(0, 5), pauseAt(1, 5)]).state.turns).to.deep.equal(['begin 0']);
  });

  it('starts faults in their scheduled order when all timers are late', () => {
    const { state } = lateRunner([pauseAt(12, 1), pauseAt(10, 1)]);
    state.now = 50;
    state.timers[0]?.();
    expect(state.turns.filter((turn) => turn.startsWith('begin'))).to.deep.equal([
      'begin 1',
      'begin 0',
    ]);
    expect(state.turns.filter((turn) => turn.startsWith('heal'))).to.have.length(2);
  });

  it("starts and heals a fault in order when a trace record arrives before the fault's overdue timer fires", () => {
    const { state, runner } = lateRunner([pauseAt(10, 1)]);
    state.now = 10;
    runner.observe({ node: N2, seq: 0, at: 10, kind: 'round' });
    state.now = 12;
    state.timers[0]?.();
    expect(state.turns).to.deep.equal(['begin 0', 'heal 0']);
    expect(runner.isPaused(N1)).to.equal(false);
  });
});

describe('FaultRunner at the end of a run', () => {
  it('injects a fault that was already due, even if its timer is late', () => {
    const crashes = [498, 501].map((ms, i): ScheduledFault => ({
      action: { kind: 'crash' },
      nodes: [i === 0 ? N1 : N2],
      when: { kind: 'time', ms: millis(ms) },
    }));
    expect(carriedOut(crashes, { earlyMs: -5, endAt: 500 })).to.deep.equal(['kill n1 at 500.0']);
  });
});
