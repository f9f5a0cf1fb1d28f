import { expect } from 'chai';
import { describe, it } from 'mocha';
import { AgreementProgress } from '../../../../../pkg/kinds/agreement/view/progress.ts';
import type { RunEvent } from '../../../../../pkg/experiment/run-event.ts';
import { agreementConfig, SMALL } from '../../../../support/experiments/config.ts';
import {
  connected,
  ending,
  expectLines,
  joined,
  record,
  round,
  startUp,
} from '../../../../support/experiments/run-events.ts';

/** Returns the progress of a minimal experiment after these events. `sets` overrides its settings. */
function progress(events: readonly RunEvent[], ...sets: string[]): AgreementProgress {
  const known = new AgreementProgress(
    agreementConfig({ file: 'x.yaml', text: SMALL, overrides: { sets } }),
  );
  for (const event of events) known.observe(event);
  return known;
}

const BYZANTINE = [
  'agreement.model=sync-byzantine',
  'nodes={count: 4, inputs: [1, 2, 3, 4]}',
  'faults.liars={nodes: 1}',
];

describe('AgreementProgress', () => {
  it('tracks the phase and the number of joined and connected nodes', () => {
    expect(progress([])).to.deep.include({ total: 3, joined: 0, connected: 0, phase: 'starting' });
    const some = progress([joined('n2', 1, 3), joined('n1', 2, 3), connected('n1', 1, 3)]);
    expect(some).to.deep.include({ joined: 2, connected: 1, phase: 'starting' });
    const all = progress(startUp(3));
    expect(all).to.deep.include({ joined: 3, connected: 3, phase: 'running', cause: '' });
    const ended = progress([...startUp(3), ending('interrupted')]);
    expect(ended).to.deep.include({ phase: 'ending', cause: 'interrupted' });
  });

  it("lists each round's spread in order, even if values arrive out of order", () => {
    const known = progress([
      ...round(1, { n1: 2 }),
      ...round(0, { n1: 1, n3: 3, n2: 2 }),
      ...round(1, { n3: 2.5, n2: 1.75 }),
    ]);
    expect(known.rounds()).to.deep.equal([
      { round: 0, spread: 2, reached: 3, complete: true },
      { round: 1, spread: 0.75, reached: 3, complete: true },
    ]);
    expect(known.round(1)).to.deep.equal(known.rounds()[1]);
    expect(known.round(2)).to.equal(undefined);
  });

  it('completes a round only after every live node reports, even if a crashed node also reported', () => {
    const crash = record('n1', 'crash', { afterSends: 4 });
    const waiting = progress([...round(0, { n1: 1, n2: 2 }), ...crash]);
    expect(waiting.round(0)).to.deep.include({ reached: 2, complete: false });
    const done = progress([...round(0, { n1: 1, n2: 2 }), ...crash, ...round(0, { n3: 3 })]);
    expect(done.round(0)).to.deep.equal({ round: 0, spread: 2, reached: 3, complete: true });
  });

  it('completes a round without waiting for nodes that have already decided or given up', () => {
    const known = progress([
      ...round(0, { n1: 1, n2: 2, n3: 3 }),
      ...record('n1', 'decide', { round: 0, value: 1 }),
      ...record('n2', 'exhausted', { round: 0 }),
      ...round(1, { n3: 2 }),
    ]);
    expect(known.round(1)).to.deep.equal({ round: 1, spread: 0, reached: 1, complete: true });
  });

  it('lists each planned or unplanned crash once, with its cause', () => {
    const known = progress([
      ...record('n1', 'crash', { afterSends: 4 }),
      ...record('master', 'gone', { id: 'n1', planned: true, cause: 'SIGKILL' }),
      ...record('n2', 'crash', { afterSends: 1 }),
      ...record('master', 'gone', { id: 'n2', planned: true, cause: 'SIGKILL' }),
      ...record('master', 'gone', { id: 'n3', planned: false, cause: 'SIGSEGV' }),
    ]);
    expectLines(known.events, ['n1', 4], ['n2', 1], ['n3', 'SIGSEGV']);
    expect(known.living).to.equal(0);
  });

  it("records the stop round and counts only live nodes' decisions", () => {
    const decide = ['n1', 'n2'].flatMap((id) => record(id, 'decide', { round: 3, value: 1 }));
    const known = progress([...record('master', 'stop', { round: 3 }), ...decide]);
    expect(known).to.deep.include({ stopRound: 3, decided: 2, living: 3 });
    for (const event of record('n1', 'crash', { afterSends: 9 })) known.observe(event);
    expect(known).to.deep.include({ decided: 1, living: 2 });
    expect(progress([]).stopRound).to.equal(undefined);
  });

  it('reports when a scheduled fault starts and heals', () => {
    const pause = { action: { kind: 'pause' }, nodes: ['n2'] };
    const known = progress([
      ...record('master', 'fault', { turn: 'begin', ...pause }),
      ...record('master', 'fault', { turn: 'heal', ...pause }),
    ]);
    expectLines(known.events, [0, 'n2'], [0, 'n2']);
    expect(known.events[0]).to.not.equal(known.events[1]);
  });

  it("stops waiting for a node after its scheduled crash, and omits that node's later fault events", () => {
    const paused = { action: { kind: 'pause' }, nodes: ['n2'] };
    const known = progress([
      ...round(0, { n1: 1, n2: 2, n3: 3 }),
      ...record('master', 'fault', { turn: 'begin', ...paused }),
      ...record('master', 'fault', { turn: 'begin', action: { kind: 'crash' }, nodes: ['n2'] }),
      ...record('master', 'fault', { turn: 'heal', ...paused }),
      ...round(1, { n1: 2, n3: 2 }),
    ]);
    expectLines(known.events, [0, 'n2'], [0, 'n2']);
    expect(known.round(1)).to.deep.include({ reached: 2, complete: true });
    expect(known.living).to.equal(2);
  });

  it('omits rounds after the stop round even if every live node reached them', () => {
    const stopped = [
      ...round(0, { n1: 1, n2: 1, n3: 1 }),
      ...round(1, { n1: 1 }),
      ...record('master', 'stop', { round: 0 }),
      ...['n1', 'n2', 'n3'].flatMap((id) => record(id, 'decide', { round: 0, value: 1 })),
    ];
    expect(
      progress(stopped)
        .rounds()
        .map(({ round: r }) => r),
    ).to.deep.equal([0]);
    const all = progress([...stopped, ...round(1, { n2: 1, n3: 1 })]);
    expect(all.rounds().map(({ round: r }) => r)).to.deep.equal([0]);
  });

  it('excludes Byzantine nodes from spreads and counts, even when they crash', () => {
    const known = progress(
      [
        ...round(0, { n1: 1, n2: 2, n3: 3, n4: 99 }),
        ...record('n4', 'decide', { round: 1, value: 99 }),
        ...record('master', 'gone', { id: 'n4', planned: false, cause: 'x' }),
      ],
      ...BYZANTINE,
    );
    expect(known.rounds()).to.deep.equal([{ round: 0, spread: 2, reached: 3, complete: true }]);
    expect(known).to.deep.include({ honest: 3, living: 3, decided: 0 });
    expect(known.events).to.have.length(1);
  });

  it('computes rational spreads exactly and ignores malformed records', () => {
    const exact = progress(
      [...round(0, { n1: '1/3', n2: '0.3333333333333333333333' })],
      'agreement.arithmetic=rational',
    );
    expect(exact.round(0)?.spread).to.be.within(3.3e-23, 3.4e-23);
    expect(progress(round(0, { n1: 'x', n2: null })).rounds()).to.deep.equal([]);
    expect(progress(record('n1', 'round', { value: 1 })).rounds()).to.deep.equal([]);
  });
});
