import { INCOMPLETE_RUN_TEXT } from '../../../../support/texts.ts';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { declareDead, edit, interrupt, renumber } from '../../../../support/agreement/doctor.ts';
import {
  graphRounds,
  asyncCrash,
  finding,
  exactRounds,
  fcaRounds,
  itJudges,
  localHalts,
  scenario,
  silentByzantine,
  syncByzantine,
  syncCrash,
} from '../../../../support/agreement/scenarios.ts';
import type { TraceRecord } from '../../../../../pkg/trace/record.ts';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import { topologyPlanFields } from '../../../../support/graphs.ts';
import { planOf } from '../../../../support/agreement/plans.ts';

const median = scenario({
  plan: planOf({
    inputs: [0, 0.2, 0.7, 1, 0.4, 0.6],
    f: 2,
    rule: 'median',
    outsideModel: 'a median',
  }),
});
/**
 * These inputs are so large that the gap between adjacent doubles is close to the spread, so rounding dominates the
 * later rounds.
 */
const coarse = scenario({
  plan: planOf({
    inputs: [9e15, 9e15 + 2, 9e15 + 4, 9e15 + 10],
    rule: 'mean',
    stop: 'rounds',
    rounds: 9,
  }),
});

/** Two cliques that one Byzantine node prevents from converging. */
const stuck = scenario({
  strategy: 'split-brain',
  plan: planOf({
    inputs: [0, 0, 0, 0, 1, 1, 1, 1],
    model: 'sync-graph',
    ...topologyPlanFields({ kind: 'two-cliques' }, 8),
    rule: 'w-msr',
    f: 1,
    maxRounds: 5,
    liars: [nodeId('n4')],
    outsideModel: 'a thin graph',
  }),
});

describe('the contraction check', () => {
  it('reports a contraction factor of 1/3 as 34%, rounding up so that it remains an upper bound', () => {
    const percentages = finding('contraction', exactRounds.plan, exactRounds.records).detail.match(
      /[\d.]+%/g,
    );
    expect(percentages?.at(-1)).to.equal('34%');
  });

  itJudges('contraction', 'pass', [
    {
      name: 'every round shrinks the spread',
      from: exactRounds,
      tells: ['1/3', 2, 7, 3],
    },
    { name: 'some nodes crash during the run', from: asyncCrash, tells: ['1/3'] },
    { name: 'nodes halt in different rounds', from: localHalts, tells: [0.4, 13] },
    { name: 'a synchronous round has a crash', from: syncCrash, tells: ['2/7'] },
    { name: 'Byzantine nodes equivocate', from: syncByzantine, tells: [0.5] },
    {
      name: "nodes use their own values in place of a silent node's missing value",
      from: silentByzantine,
      tells: ['2/3'],
    },
    {
      name: 'the spread on a graph shrinks enough over each multi-round block',
      from: graphRounds,
      tells: [0.125, 2],
    },
    {
      name: 'the spread stays constant on a graph with no proven contraction',
      from: stuck,
      tells: [1],
    },
    { name: 'floating-point rounding limits the contraction', from: coarse, tells: ['1/3'] },
    {
      name: 'the rule has no proven contraction factor',
      from: median,
      tells: ['median', 'outside the fault model'],
    },
  ]);

  itJudges('contraction', 'pass', [
    {
      name: 'a round widens the spread but stays within the cumulative bound',
      from: fcaRounds,
      // The cumulative bound starts at 4/5 and shrinks by a factor of 4/7 per round, to 16/35 and then 64/245. The
      // edited spread grows from 0 to 1/6, which is still within it.
      doctor: (trace) =>
        ['n1', 'n2', 'n3', 'n4', 'n5'].reduce<readonly TraceRecord[]>(
          (records, node) =>
            edit(
              edit(records, { node, kind: 'round', round: 1 }, { value: '1/2' }),
              { node, kind: 'round', round: 2 },
              { value: node === 'n1' ? '1/3' : '1/2' },
            ),
          trace,
        ),
      tells: ['4/7'],
    },
  ]);

  itJudges('contraction', 'fail', [
    {
      name: 'the spread exceeds the cumulative bound',
      from: fcaRounds,
      doctor: (trace) =>
        edit(
          edit(trace, { node: 'n1', kind: 'round', round: 1 }, { value: '1/10' }),
          { node: 'n2', kind: 'round', round: 1 },
          { value: '3/5' },
        ),
      tells: [1, 0.5, '16/35', '4/7'],
    },
    {
      name: 'a round on a graph widens the spread',
      from: graphRounds,
      doctor: (trace) => edit(trace, { node: 'n1', kind: 'round', round: 2 }, { value: 2 }),
      tells: [1, 2, 0.45, 1.725],
    },
    {
      name: 'the spread on a graph shrinks too little over a multi-round block',
      from: stuck,
      plan: { propagation: 1 },
      tells: [0, 1, 0.9],
    },
    {
      name: 'the spread shrinks too little',
      from: asyncCrash,
      doctor: (trace) => edit(trace, { node: 'n3', kind: 'round', round: 3 }, { value: 0.5 }),
      tells: [2, 3, 0.0111111, 0.00740741, '1/3'],
    },
    {
      name: 'a node holds an outlying value before it crashes',
      from: asyncCrash,
      doctor: (trace) => edit(trace, { node: 'n5', kind: 'round', round: 3 }, { value: 0.5 }),
      tells: [2, 3, '1/3'],
    },
    {
      name: 'the bound is exceeded by a margin too small for a double to represent',
      from: exactRounds,
      doctor: (trace) => {
        // The step from round 2 to round 3 meets the proven factor exactly, so any increase violates the bound.
        const row = trace.filter(({ kind, round }) => kind === 'round' && round === 3);
        const top = row.map(({ value }) => value as string).toSorted((a, b) => ratio(a) - ratio(b));
        const [n = '', d = ''] = top.at(-1)!.split('/');
        const highest = row.find(({ value }) => value === top.at(-1))!;
        const value = `${BigInt(n) * 10n ** 40n + 1n}/${BigInt(d) * 10n ** 40n}`;
        return edit(trace, { node: highest.node, kind: 'round', round: 3 }, { value });
      },
      tells: [2, 3, '1/90', '1/3'],
    },
    {
      name: 'values still differ after a crash-free synchronous round',
      from: syncCrash,
      doctor: (trace) =>
        edit(
          trace,
          { node: 'n4', kind: 'round', round: 3 },
          {
            value: `109${'0'.repeat(40)}1/240${'0'.repeat(41)}`,
          },
        ),
      tells: [2, 3, 0],
    },
    {
      name: 'values still differ after a synchronous round whose crash is missing from the trace',
      from: syncCrash,
      doctor: (trace) =>
        renumber(trace.filter(({ kind }) => !['crash', 'gone', 'missing'].includes(kind))),
      tells: [0, 1, 0.8, '1/120'],
    },
    {
      name: 'the spread grows in the first round, in which nodes estimate how many rounds they need',
      from: localHalts,
      doctor: (trace) => edit(trace, { node: 'n3', kind: 'round', round: 1 }, { value: 41 }),
      tells: [0, 1, 39.9, 40.5],
    },
    {
      name: 'a value falls outside the range that a node used earlier to estimate its round count',
      from: localHalts,
      doctor: (trace) => edit(trace, { node: 'n3', kind: 'round', round: 1 }, { value: 39 }),
      tells: ['n3', 39, 1, 0.3, 0.9],
    },
    {
      name: "the spread doesn't shrink in the round in which the first node halts",
      from: localHalts,
      doctor: (trace) => {
        // n3 halts in round 8, but its value isn't frozen yet, so that round must still shrink the spread.
        const values = trace.filter(({ kind, round }) => kind === 'round' && round === 8);
        const sorted = values
          .map(({ value }) => value as string)
          .toSorted((a, b) => ratio(a) - ratio(b));
        const low = edit(trace, { node: 'n1', kind: 'round', round: 9 }, { value: sorted[0]! });
        return edit(low, { node: 'n2', kind: 'round', round: 9 }, { value: sorted.at(-1)! });
      },
      tells: [8, 9, 0.4],
    },
    {
      name: 'the values of all running nodes move away from those of the halted nodes',
      from: localHalts,
      doctor: (trace) =>
        ['n1', 'n2', 'n4', 'n7'].reduce(
          (t, node) => edit(t, { node, kind: 'round', round: 13 }, { value: '9/10' }),
          [...trace],
        ),
      tells: [12, 13, 1],
    },
    {
      name: "one node's value moves away from the rest after other nodes have halted",
      from: localHalts,
      doctor: (trace) => {
        const last = trace.findLast(({ kind }) => kind === 'round')!;
        const match = { node: last.node, kind: 'round', round: last['round']! };
        return edit(trace, match, { value: '9/10' });
      },
      tells: [12, 13, 1],
    },
  ]);

  itJudges('contraction', 'unknown', [
    {
      name: 'the run is interrupted',
      from: asyncCrash,
      doctor: interrupt,
      tells: [INCOMPLETE_RUN_TEXT],
    },
    {
      name: "an externally killed node's events may be missing",
      from: exactRounds,
      doctor: (trace) =>
        declareDead(
          edit(trace, { node: 'n3', kind: 'round', round: 3 }, { value: '1/10' }),
          'n4',
          false,
        ),
      tells: [2, 3, 'n4'],
    },
    {
      name: 'the network is too slow for synchronous rounds',
      from: syncCrash,
      doctor: (trace) =>
        edit(
          edit(trace, { node: 'n5', kind: 'missing' }, { from: ['n2', 'n3'] }),
          { node: 'n4', kind: 'round', round: 3 },
          { value: '1/2' },
        ),
      tells: [2, 3, 'n5', 'n3'],
    },
  ]);
});

function ratio(text: string): number {
  const [n, d = '1'] = text.split('/');
  return Number(n) / Number(d);
}
