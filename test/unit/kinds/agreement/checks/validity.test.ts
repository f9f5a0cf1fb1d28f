import { INCOMPLETE_RUN_TEXT } from '../../../../support/texts.ts';
import { describe } from 'mocha';
import { edit, interrupt } from '../../../../support/agreement/doctor.ts';
import {
  asyncCrash,
  exactRounds,
  delphiRounds,
  fcaRounds,
  itJudges,
  localHalts,
  syncByzantine,
} from '../../../../support/agreement/scenarios.ts';

describe('the validity check', () => {
  itJudges('validity', 'pass', [
    {
      name: 'all values are in range',
      from: asyncCrash,
      tells: [7, 0.1, 0.9],
    },
    {
      name: 'nodes halt at different times',
      from: localHalts,
      tells: [7, 0.1, 40],
    },
    {
      name: 'a Byzantine node records an out-of-range value for itself',
      from: syncByzantine,
      doctor: (trace) => edit(trace, { node: 'n6', kind: 'round', round: 1 }, { value: 1e6 }),
      tells: [5, 0.1, 0.9],
    },
    {
      name: 'a value is outside the input range but within the margin that sync-fca allows',
      from: fcaRounds,
      // The allowed margin is 2/7 of delta (4/5), or 8/35. The value -1/70 is half of that margin below the smallest
      // input, 0.1.
      doctor: (trace) => edit(trace, { node: 'n3', kind: 'round', round: 1 }, { value: '-1/70' }),
      tells: ['sync-fca', '8/15'],
    },
  ]);

  itJudges('validity', 'fail', [
    {
      name: 'a value exceeds the margin that async-delphi allows',
      from: delphiRounds,
      // The inputs range from 0.1 to 0.9 and the margin is 0.8, so 9/5 is above the upper limit of 1.7.
      doctor: (trace) => edit(trace, { node: 'n3', kind: 'round', round: 1 }, { value: '9/5' }),
      tells: ['n3', 1, '9/5', -0.7, 1.7, 'async-delphi', 0.8],
    },
    {
      name: 'a value exceeds the total margin that sync-fca allows',
      from: fcaRounds,
      doctor: (trace) => edit(trace, { node: 'n3', kind: 'round', round: 1 }, { value: '3/2' }),
      tells: ['n3', 1, '3/2', '-13/30', '43/30', 'sync-fca', '8/15'],
    },
    {
      name: 'a value exceeds the per-round margin that sync-fca allows',
      from: fcaRounds,
      doctor: (trace) => edit(trace, { node: 'n3', kind: 'round', round: 1 }, { value: '-1/7' }),
      tells: ['n3', 1, '-1/7', '-9/70', '79/70', 0],
    },
    {
      name: 'a value is greater than every input',
      from: asyncCrash,
      doctor: (trace) => edit(trace, { node: 'n3', kind: 'round', round: 2 }, { value: 0.91 }),
      tells: ['n3', 2, 0.91, 0.1, 0.9],
    },
    {
      name: 'a value is the next double above the largest input',
      from: asyncCrash,
      doctor: (trace) =>
        edit(trace, { node: 'n3', kind: 'round', round: 2 }, { value: 0.9000000000000001 }),
      tells: ['n3', 2, '0.9000000000000001'],
    },
    {
      name: 'a rational value is out of range by less than double precision can represent',
      from: exactRounds,
      doctor: (trace) =>
        edit(
          trace,
          { node: 'n3', kind: 'round', round: 2 },
          { value: `9${'0'.repeat(40)}1/1${'0'.repeat(42)}` },
        ),
      tells: ['n3', 2, 0.1, '9/10'],
    },
    {
      name: 'a node holds an out-of-range value before it crashes',
      from: asyncCrash,
      doctor: (trace) => edit(trace, { node: 'n2', kind: 'round', round: 1 }, { value: 0.05 }),
      tells: ['n2', 1, 0.05],
    },
    {
      name: 'a decision is out of range',
      from: asyncCrash,
      doctor: (trace) => edit(trace, { node: 'n7', kind: 'decide' }, { value: -1 }),
      tells: ['n7', -1],
    },
    {
      name: "a value isn't a number",
      from: asyncCrash,
      doctor: (trace) => edit(trace, { node: 'n7', kind: 'round', round: 3 }, { value: null }),
      tells: ['n7', 3],
    },
    {
      name: 'a value is in range only if Byzantine inputs are counted',
      from: syncByzantine,
      doctor: (trace) => edit(trace, { node: 'n1', kind: 'round', round: 1 }, { value: 2 }),
      tells: ['n1', 1, 2, 0.1, 0.9],
    },
    {
      name: "a value is outside the previous round's range",
      from: asyncCrash,
      doctor: (trace) => edit(trace, { node: 'n3', kind: 'round', round: 3 }, { value: 0.51 }),
      tells: ['n3', 3, 0.51, 0.488889, 0.5, 2],
    },
    {
      name: 'a value is out of range in an interrupted run',
      from: asyncCrash,
      doctor: (trace) =>
        interrupt(edit(trace, { node: 'n3', kind: 'round', round: 2 }, { value: 0.91 })),
      tells: ['n3', 2, 0.91],
    },
  ]);

  itJudges('validity', 'unknown', [
    {
      name: 'the run is interrupted with all values still in range',
      from: asyncCrash,
      doctor: interrupt,
      tells: [INCOMPLETE_RUN_TEXT],
    },
  ]);
});
