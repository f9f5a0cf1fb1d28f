import { INCOMPLETE_RUN_TEXT } from '../../../../support/texts.ts';
import { describe } from 'mocha';
import {
  edit,
  find,
  sendersInRecord,
  insert,
  interrupt,
  replaceReceivedValue,
  remove,
} from '../../../../support/agreement/doctor.ts';
import {
  asyncCrash,
  exactRounds,
  itJudges,
  localHalts,
  silentByzantine,
  syncByzantine,
  syncCrash,
  type Case,
} from '../../../../support/agreement/scenarios.ts';

const N3_ROUND_3 = { node: 'n3', kind: 'round', round: 3 };

const N3_ROUND_4 = { node: 'n3', kind: 'round', round: 4 };

const HEARING: readonly Case[] = [
  {
    name: 'a sender is counted twice',
    from: asyncCrash,
    doctor: (trace) => replaceReceivedValue(trace, N3_ROUND_3, 'n4', ['n7', 0.48888888888888893]),
    tells: ['n3', 2, 'n7'],
  },
  {
    name: 'a node omits its own value',
    from: asyncCrash,
    doctor: (trace) => replaceReceivedValue(trace, N3_ROUND_3, 'n3', ['n5', 0.48888888888888893]),
    tells: ['n3', 2],
  },
  {
    name: "a node counts its own value twice in a model that doesn't substitute for missing values",
    from: asyncCrash,
    doctor: (trace) => replaceReceivedValue(trace, N3_ROUND_3, 'n4', ['n3', 0.5]),
    tells: ['n3', 2],
  },
  {
    name: 'a node misreports its own value',
    from: asyncCrash,
    doctor: (trace) => replaceReceivedValue(trace, N3_ROUND_3, 'n3', ['n3', 0.49]),
    tells: ['n3', 2, 0.49, 0.5],
  },
  {
    name: 'a received value differs from the one that was sent',
    from: asyncCrash,
    doctor: (trace) => replaceReceivedValue(trace, N3_ROUND_3, 'n4', ['n4', 0.4999]),
    tells: ['n3', 2, '0.4999', 'n4', '0.5'],
  },
  {
    name: 'a node uses a value whose sender crashed before sending it',
    from: asyncCrash,
    doctor: (trace) => replaceReceivedValue(trace, N3_ROUND_3, 'n4', ['n2', 0.5]),
    tells: ['n3', 2, 'n2'],
  },
  {
    name: 'a value comes from an unknown node',
    from: asyncCrash,
    doctor: (trace) => replaceReceivedValue(trace, N3_ROUND_3, 'n4', ['n9', 0.5]),
    tells: ['n3', 2, 'n9'],
  },
  {
    name: 'an asynchronous round ends with too few values',
    from: asyncCrash,
    doctor: (trace) =>
      edit(trace, N3_ROUND_3, ({ heard }) => ({ heard: (heard as never[]).slice(0, -1) })),
    tells: ['n3', 2, 4, 5],
  },
  {
    name: 'an asynchronous round uses more than n - f values',
    from: asyncCrash,
    doctor: (trace) =>
      edit(trace, N3_ROUND_3, ({ heard }) => ({
        heard: [...(heard as never[]), ['n5', 0.48888888888888893]],
      })),
    tells: ['n3', 2, 6, 5],
  },
  {
    name: "a synchronous round omits a live node's value",
    from: syncCrash,
    doctor: (trace) =>
      edit(trace, N3_ROUND_3, ({ heard }) => ({ heard: (heard as never[]).slice(0, -1) })),
    tells: ['n3', 2, 'n1'],
  },
  {
    name: "a node omits a live peer's value but doesn't report it missing until the next round",
    from: syncCrash,
    doctor: (trace) => {
      const [, , out] = sendersInRecord(trace, N3_ROUND_3);
      const short = edit(trace, N3_ROUND_3, ({ heard }) => ({
        heard: (heard as (readonly string[])[]).filter(([from]) => from !== out),
      }));
      return insert(short, N3_ROUND_3, { kind: 'missing', round: 3, from: [out!] });
    },
    tells: ['n3', 2, 'n7'],
  },
  {
    name: "a node substitutes its own value for one that wasn't missing",
    from: syncByzantine,
    doctor: (trace) => {
      const own = find(trace, { node: 'n3', kind: 'round', round: 2 })['value']!;
      return replaceReceivedValue(trace, N3_ROUND_3, 'n1', ['n3', own]);
    },
    tells: ['n3', 2, 'n1'],
  },
  {
    name: "a node doesn't substitute its own value for a missing one",
    from: silentByzantine,
    doctor: (trace) =>
      edit(trace, N3_ROUND_3, ({ heard }) => ({ heard: (heard as never[]).slice(0, -1) })),
    tells: ['n3', 2, 6, 7],
  },
  {
    name: "the value used for a halted node differs from that node's decision",
    from: localHalts,
    doctor: (trace) => {
      const last = trace.findLast(({ kind }) => kind === 'round')!;
      const match = { node: last.node, kind: 'round', round: last['round']! };
      const halted = sendersInRecord(trace, match).find((id) => id !== last.node)!;
      return replaceReceivedValue(trace, match, halted, [halted, '2/5']);
    },
    tells: ['n7', 12, '2/5', 'n3'],
  },
];

const WORKING: readonly Case[] = [
  {
    name: 'a node does not start with its input',
    from: asyncCrash,
    doctor: (trace) => edit(trace, { node: 'n3', kind: 'round', round: 0 }, { value: 0.51 }),
    tells: ['n3', 0.51, 0.5],
  },
  {
    name: 'a node skips a round',
    from: asyncCrash,
    doctor: (trace) => remove(trace, { node: 'n3', kind: 'round', round: 2 }),
    tells: ['n3', 1, 3],
  },
  {
    name: 'a node repeats a round',
    from: asyncCrash,
    doctor: (trace) =>
      insert(trace, { node: 'n3', kind: 'round', round: 2 }, { kind: 'round', round: 2 }),
    tells: ['n3', 2],
  },
  {
    name: "a node's new value doesn't match the rule's result",
    from: asyncCrash,
    doctor: (trace) => edit(trace, N3_ROUND_4, { value: 0.4951 }),
    tells: ['n3', '0.4951', 4, 'select', '0.49506172839506174'],
  },
  {
    name: "a node's new value differs from the rule's result in the last bit",
    from: asyncCrash,
    doctor: (trace) => edit(trace, N3_ROUND_4, { value: 0.4950617283950618 }),
    tells: ['n3', '0.4950617283950618', 4, '0.49506172839506174'],
  },
  {
    name: "a node uses a received value that isn't a number",
    from: syncByzantine,
    doctor: (trace) => replaceReceivedValue(trace, N3_ROUND_3, 'n6', ['n6', 'NaN']),
    tells: ['n3', 3],
  },
];

const DECIDING: readonly Case[] = [
  {
    name: 'a node decides twice',
    from: asyncCrash,
    doctor: (trace) => insert(trace, { node: 'n3', kind: 'decide' }, { kind: 'decide' }),
    tells: ['n3'],
  },
  {
    name: 'a node decides a value that it did not hold',
    from: asyncCrash,
    doctor: (trace) => edit(trace, { node: 'n3', kind: 'decide' }, { value: 0.495 }),
    tells: ['n3', '0.495', 4, '0.49506172839506174'],
  },
  {
    name: 'a node decides in a round that it did not reach',
    from: asyncCrash,
    doctor: (trace) => edit(trace, { node: 'n3', kind: 'decide' }, { round: 5 }),
    tells: ['n3', 5],
  },
  {
    name: 'a node decides in a different round than the master chose',
    from: asyncCrash,
    doctor: (trace) =>
      edit(trace, { node: 'n3', kind: 'decide' }, { round: 3, value: 0.4962962962962963 }),
    tells: ['n3', 3, 4],
  },
  {
    name: 'a node decides before the master chooses a stop round',
    from: asyncCrash,
    doctor: (trace) => remove(trace, { kind: 'stop' }),
    tells: ['n1', 4],
  },
  {
    name: 'the master chooses two stop rounds',
    from: asyncCrash,
    doctor: (trace) => insert(trace, { kind: 'stop' }, { kind: 'stop', round: 3 }),
    tells: [2],
  },
  {
    name: 'a node decides before completing the fixed number of rounds',
    from: exactRounds,
    doctor: (trace) =>
      edit(
        trace,
        { node: 'n3', kind: 'decide' },
        {
          round: 6,
          value: find(trace, { node: 'n3', kind: 'round', round: 6 })['value']!,
        },
      ),
    tells: ['n3', 6, 7],
  },
  {
    name: 'a node halts in a different round than it estimated',
    from: localHalts,
    doctor: (trace) =>
      edit(
        trace,
        { node: 'n7', kind: 'decide' },
        {
          round: 12,
          value: find(trace, { node: 'n7', kind: 'round', round: 12 })['value']!,
        },
      ),
    tells: ['n7', 12, 13],
  },
  {
    name: 'a node starts another round after deciding',
    from: asyncCrash,
    doctor: (trace) =>
      insert(trace, { node: 'n3', kind: 'decide' }, { kind: 'round', round: 5, heard: [] }),
    tells: ['n3', 5],
  },
  {
    name: 'a node acts after its crash',
    from: asyncCrash,
    doctor: (trace) =>
      insert(trace, { node: 'n2', kind: 'crash' }, { kind: 'missing', round: 1, from: [] }),
    tells: ['n2', 'missing'],
  },
];

describe('the integrity check', () => {
  itJudges('integrity', 'pass', [
    { name: 'every round follows the algorithm', from: asyncCrash, tells: [24] },
    { name: 'a correct run uses rational arithmetic', from: exactRounds, tells: [49] },
    { name: 'nodes halt one after another', from: localHalts, tells: [78] },
    {
      name: "nodes use their own values in place of a silent Byzantine node's missing value",
      from: silentByzantine,
      tells: [36],
    },
    {
      name: 'a Byzantine node misreports its own state',
      from: syncByzantine,
      doctor: (trace) => edit(trace, { node: 'n6', kind: 'round', round: 1 }, { value: 1e6 }),
      tells: [50],
    },
  ]);
  describe('for received values', () => itJudges('integrity', 'fail', HEARING));
  describe('for rounds', () => itJudges('integrity', 'fail', WORKING));
  describe('for decisions', () => itJudges('integrity', 'fail', DECIDING));

  itJudges('integrity', 'unknown', [
    {
      name: 'a record is malformed',
      from: asyncCrash,
      doctor: (trace) => edit(trace, N3_ROUND_3, { round: -1 }),
      tells: ['n3', 3],
    },
    {
      name: 'a record is missing',
      from: asyncCrash,
      doctor: (trace) => trace.filter(({ node, seq }) => node !== 'n3' || seq !== 5),
      tells: ['n3', 5],
    },
    {
      name: 'the run is interrupted',
      from: asyncCrash,
      doctor: interrupt,
      tells: [INCOMPLETE_RUN_TEXT],
    },
    {
      name: "an externally killed node's last events are missing",
      from: exactRounds,
      doctor: (trace) =>
        insert(
          trace.filter(({ node, seq }) => node !== 'n5' || seq < 2),
          { kind: 'run' },
          { kind: 'gone', id: 'n5', planned: false, cause: 'SIGKILL' },
        ),
      tells: ['n1', 3, 'n5'],
    },
  ]);
});
