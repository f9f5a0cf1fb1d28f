/** Each fault looks the same to the nodes in the simulator and over TCP. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect } from 'chai';
import { describe } from 'mocha';
import type { Cluster } from '../../../pkg/lab/index.ts';
import { longIf } from '../../support/effort.ts';
import { observeBoth, TABLE_FOLDER, type Row } from '../../support/experiments/engine-table.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const ALL = ['n1', 'n2', 'n3'];

async function broadcast({ request }: Cluster, label: string, ids: readonly string[]) {
  for (const id of ids) await request(id, label, 'save cast answer', Infinity);
}

/** The nodes broadcast before, during, and after the fault. */
function injected(entry: Record<string, unknown>, up = ALL, more: Row = {}): Row {
  const { fault } = entry;
  return {
    ...more,
    async during(cluster, settle) {
      await broadcast(cluster, 'before', fault === 'join' ? ['n2', 'n3'] : ALL);
      await settle();
      const heal = await cluster.inject(entry as never);
      await settle();
      await broadcast(cluster, 'during', up);
      await settle();
      if (fault !== 'crash' && fault !== 'join') await heal();
      await settle();
      await broadcast(cluster, 'after', fault === 'crash' ? up : ALL);
      await settle();
    },
  };
}

/** The fault waits for n1 to take these actions in one step. */
function triggered(
  entry: object,
  actions = 'save:1 cast:x save:2 cast:y decide answer save:3',
): Row {
  return {
    schedule: [{ nodes: ['n1'], atMs: 0, latestMs: 600_000, ...entry }],
    async during(cluster, settle) {
      await settle();
      void cluster.request('n1', 'act', actions, Infinity).catch(() => {});
      await settle();
    },
  };
}

const OTHERS = ['n2', 'n3'];
const SPLIT = { fault: 'split', after: 'emit', forMs: 500 };

/** These rows wait for events instead of times, so they have no races. */
const ROWS: Record<string, Row> = {
  'a crash': injected({ fault: 'crash', nodes: ['n1'] }, OTHERS),
  'a restart': injected({ fault: 'restart', nodes: ['n1'] }, OTHERS),
  'a pause': injected({ fault: 'pause', nodes: ['n1'] }, OTHERS),
  'a join': injected({ fault: 'join', nodes: ['n1'] }, ALL, {
    schedule: [{ fault: 'join', nodes: ['n1'] }],
  }),
  'a partition': injected({ fault: 'partition', nodes: ['n1'] }),
  'a partition of incoming links': injected({ fault: 'partition', nodes: ['n1'], direction: 'in' }),
  'a partition of outgoing links': injected({
    fault: 'partition',
    nodes: ['n1'],
    direction: 'out',
  }),
  'a cut': injected({ fault: 'cut', edges: ['n1 > n2'] }),
  loss: injected({ fault: 'loss', share: 0.5 }),
  duplication: injected({ fault: 'duplicate', share: 0.5, nodes: ['n1'] }),
  'a delay': injected({ fault: 'delay', ms: 20, nodes: ['n1'] }),
  'a hold': injected({ fault: 'hold', nodes: ['n1'] }),
  'a hold of some messages': injected({ fault: 'hold', share: 0.5 }),
  'a crash after a send': triggered({ fault: 'crash', after: 'send' }),
  'a crash after three sends': triggered({ fault: 'crash', after: 'send', times: 3 }),
  'a crash after a decision': triggered({ fault: 'crash', after: 'decide' }),
  'a restart after two saves': triggered({ fault: 'restart', after: 'save', times: 2, forMs: 50 }),
  'a restart after a response': triggered({ fault: 'restart', after: 'answer', forMs: 50 }),
  'a split after an emit': triggered(SPLIT, 'cast:x emit cast:y answer'),
  'an aimed split after an emit': triggered(
    { ...SPLIT, nodes: ['n2'], aimed: true },
    'cast:x emit cast:y answer',
  ),
};

/** The rows that differ from another only in a setting that both engines hand to the same code. */
const SIMILAR =
  /incoming|outgoing|a cut|duplication|a delay|a hold$|after a send|a response|^a split|a hold of|after three|after two/;

const { TIMED_ROWS }: { TIMED_ROWS: Record<string, Row> } = await import(
  pathToFileURL(join(TABLE_FOLDER, 'timed-rows.mjs')).href
);

/** The timed rows in which the engines can differ, and why. */
const DIFFERENCES: Record<string, string> = Object.fromEntries(
  Object.entries({
    'the processes race to start': ['restart all', 'join at 0', 'join two at once'],
    'a crash races with the steps of other nodes': [
      'crash two nodes after send',
      'crash two nodes after send, both acting',
      'plan afterSends',
      'crash.probability',
    ],
    'a newcomer can crash before its connections are open': ['join, then crash after send'],
    'only the simulator adds latency': ['network.latencyMs'],
    'the waiting events can come in any order': [
      'pause: order of a message and a later timer',
      'pause: order of a timer and a later message',
      'pause: order across senders',
      'pause: sender crashes after send',
      'pause: message, then a request',
      'hold and pause',
    ],
    'a real process takes longer to start than the gap between the faults': [
      'restart twice, 10 ms apart',
      'join, then restart',
      'random.churn',
    ],
    "a paused process can't accept a restarted peer's connection": [
      'pause: sender restarts, sends, and crashes',
    ],
    'the master hears of a decision after a round trip': [
      'crash whenDecided',
      'partition whenDecided',
    ],
  }).flatMap(([reason, names]) => names.map((name) => [name, reason])),
);

describe('the two engines', () => {
  const folder = temporaryFolders();

  for (const [name, row] of Object.entries(ROWS))
    longIf(SIMILAR.test(name))(`agree on ${name}`, async () => {
      const { sim, tcp } = await observeBoth(row, folder());
      expect(tcp).to.deep.equal(sim);
    });

  for (const [name, row] of Object.entries(TIMED_ROWS)) {
    const reason = DIFFERENCES[name];
    const title = reason ? `agree on the fates for "${name}", but ${reason}` : `agree on "${name}"`;
    longIf(true)(title, async () => {
      const { sim, tcp } = await observeBoth(row, folder());
      if (reason === undefined) expect(tcp).to.deep.equal(sim);
      else expect(tcp['fates']).to.deep.equal(sim['fates']);
    });
  }
});
