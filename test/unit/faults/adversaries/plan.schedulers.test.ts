import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { AgreementMessage } from '../../../../pkg/algorithms/agreement/protocol.ts';
import type { WitnessMessage } from '../../../../pkg/algorithms/agreement/rounds/witness.ts';
import { float } from '../../../../pkg/algorithms/agreement/arithmetic.ts';
import { millis, nodeId, type NodeId } from '../../../../pkg/core/ids.ts';
import { planCrashLadder } from '../../../../pkg/faults/adversaries/crash-ladder.ts';
import type { SchedulerName } from '../../../../pkg/faults/adversaries/names.ts';
import { schedulerRule } from '../../../../pkg/faults/adversaries/plan.ts';
import { messageLensFor } from '../../../../pkg/kinds/agreement/lens.ts';
import type { Copies } from '../../../../pkg/faults/link-rules.ts';
import { ids } from '../../../support/fakes.ts';

const lens = messageLensFor('async-witness', float);
const n = (index: number): NodeId => nodeId(`n${index}`);

const step = (kind: 'init' | 'echo' | 'ready', origin: NodeId): WitnessMessage => ({
  kind,
  origin,
  round: 0,
  value: 1,
});

describe('schedulerRule', () => {
  const sides = { low: ids('n3', 'n1'), high: ids('n2', 'n5', 'n4') };

  /** Returns the senders whose messages are delayed, for each receiver from n1 to n6. */
  function late(strategy: SchedulerName, f: number, node?: NodeId): Record<string, string> {
    const scheduler = { strategy, holdMs: millis(50), ...(node === undefined ? {} : { node }) };
    const all = [1, 2, 3, 4, 5, 6].map(n);
    const isHeld = (from: NodeId, to: NodeId): boolean => {
      const rule = schedulerRule({ scheduler, sides }, { f, lens }, { from, to });
      if (rule === undefined) return false;
      expect(rule.apply([millis(1), millis(2)], millis(0), {})).to.deep.equal([51, 52]);
      expect(rule.apply([], millis(0), {})).to.deep.equal([]);
      return true;
    };
    return Object.fromEntries(
      all.map((to) => [to, all.filter((from) => from !== to && isHeld(from, to)).join()]),
    );
  }

  it('delays the messages that a node gets from the f farthest nodes on the other side (slow-side, withhold)', () => {
    for (const strategy of ['slow-side', 'withhold'] as const) {
      expect(late(strategy, 2)).to.deep.equal({
        n1: 'n4,n5',
        n2: 'n1,n3',
        n3: 'n4,n5',
        n4: 'n1,n3',
        n5: 'n1,n3',
        n6: '',
      });
      // If the other side has fewer than f nodes, the farthest nodes on the receiver's own side make up the difference.
      expect(late(strategy, 3)).to.include({ n2: 'n1,n3,n5', n5: 'n1,n2,n3' });
    }
  });

  it('delays all messages to and from one node (slow-node)', () => {
    const all = 'n1,n2,n4,n5,n6';
    const slow = { n1: 'n3', n2: 'n3', n3: all, n4: 'n3', n5: 'n3', n6: 'n3' };
    expect(late('slow-node', 1, n(3))).to.deep.equal(slow);
  });

  it('delays READY messages about the f highest-valued nodes and REPORT messages to the high side (core-split)', () => {
    const scheduler = { strategy: 'core-split', holdMs: millis(50) } as const;
    const held = (to: NodeId, body: AgreementMessage): Copies | undefined =>
      schedulerRule({ scheduler, sides }, { f: 2, lens }, { from: n(1), to })?.apply(
        [millis(1)],
        millis(0),
        body,
      );
    const report: AgreementMessage = { kind: 'report', round: 0, ids: sides.low };
    for (const to of [n(3), n(2), n(4)]) {
      expect(held(to, step('ready', n(4)))).to.deep.equal([51]);
      expect(held(to, step('ready', n(5)))).to.deep.equal([51]);
      expect(held(to, step('ready', n(2)))).to.deep.equal([1]);
      expect(held(to, step('echo', n(4)))).to.deep.equal([1]);
      expect(held(to, step('init', n(4)))).to.deep.equal([1]);
    }
    expect(held(n(3), report)).to.deep.equal([1]);
    expect(held(n(2), report)).to.deep.equal([101]);
    // n6 isn't on either side, so no delay rule applies to it.
    expect(held(n(6), report)).to.equal(undefined);
  });

  it("returns no rule when there's no scheduler", () => {
    expect(schedulerRule({}, { f: 1, lens }, { from: n(1), to: n(2) })).to.equal(undefined);
  });
});

describe('planCrashLadder', () => {
  const all = ids('n1', 'n2', 'n3', 'n4', 'n5');

  it("times crashes so that the outlier value passes through each round's crashing nodes to a survivor", () => {
    expect(planCrashLadder({ ids: all, ranked: all, rungs: [1, 2] })).to.deep.equal([
      { node: 'n1', afterSends: 2 },
      { node: 'n2', afterSends: 4 + 3 },
      { node: 'n3', afterSends: 4 + 3 },
    ]);
  });

  it('crashes the nodes with the lowest inputs first, regardless of ID order', () => {
    const ranked = ids('n4', 'n2', 'n5', 'n1', 'n3');
    // In round 0, n4 crashes after sending to n1 and n2. In round 1, n2 crashes after sending to every peer up to n5.
    expect(planCrashLadder({ ids: all, ranked, rungs: [1, 1] })).to.deep.equal([
      { node: 'n4', afterSends: 2 },
      { node: 'n2', afterSends: 4 + 4 },
    ]);
  });

  it('allows a round with no crashes', () => {
    expect(planCrashLadder({ ids: all, ranked: all, rungs: [0, 1] })).to.deep.equal([
      { node: 'n1', afterSends: 4 + 1 },
    ]);
    expect(planCrashLadder({ ids: all, ranked: all, rungs: [1, 0, 1] })).to.deep.equal([
      { node: 'n1', afterSends: 1 },
      { node: 'n2', afterSends: 8 + 2 },
    ]);
  });
});
