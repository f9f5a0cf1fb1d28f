/**
 * The program that the `gossip: 100 nodes` benchmark runs. One node spawns all the others at once and then gossips to
 * them, using the default settings (HMAC-authenticated links and reliable gossip). The nodes discover each other through
 * the membership protocol. Arrival times are collected at the end.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { createDistribution } from '../../pkg/index.ts';
import { percentile } from './gossip-figures.ts';
import { now } from './gossip-member.ts';

export interface LaunchTimes {
  /** The time until the last spawn completes. */
  readonly launchMs: number;
  /** The additional time until every node sees all the others. */
  readonly seenMs: number;
  readonly firstMs: number;
  readonly laterMs: number;
  /** The smallest and largest number of nodes that a message reached, formatted for display. */
  readonly reached: string;
}

const IP = '127.0.0.1';
const MESSAGES = 21;
/** The pause between messages. */
const PAUSE_MS = 500;
/** The pause after the first message. It's longer because that message also has to open connections. */
const FIRST_MS = 15_000;
const LAST_MS = 5000;
const SEEN_MS = 30_000;
/** The polling interval. It's long because fetching every node's membership view is slow. */
const LOOK_MS = 1000;

const count = Number(process.argv[2]);
const distribution = createDistribution<'told'>({
  ip: IP,
  port: 0,
  membership: true,
  log: () => undefined,
});
const server = await distribution.node.start();

const begin = now();
const nodes = await Promise.all(
  Array.from({ length: count }, () => distribution.local.status.spawn({ ip: IP, port: 0 })),
);
const launchMs = now() - begin;
const seenMs = await sight();
const sent = await tell();
await sleep(LAST_MS);
const { values } = await distribution.told.comm.send([], { service: 'listener', method: 'times' });
const arrivals = Object.values(values) as (readonly number[])[];
const lastMs = sent.map((at, k) => Math.max(...arrivals.map((times) => (times[k] ?? NaN) - at)));
const reached = sent.map((_, k) => arrivals.filter((times) => times[k] !== undefined).length);
const times: LaunchTimes = {
  launchMs,
  seenMs,
  firstMs: lastMs[0] ?? Number.NaN,
  laterMs: percentile(lastMs.slice(1), 50),
  reached: `${Math.min(...reached)} to ${Math.max(...reached)} of ${count}`,
};
await new Promise((done) => process.send?.(times, done));
server.close(() => process.disconnect?.());

/** Waits until every node has discovered all the others through the node that spawned it. */
async function sight(): Promise<number> {
  const from = now();
  const group = Object.fromEntries(nodes.map((node) => [distribution.util.id.getSID(node), node]));
  while (now() - from < SEEN_MS) {
    const views = Object.values((await distribution.all.groups.get('all')).values);
    if (views.filter((view) => Object.keys(view).length > count).length > count) break;
    await sleep(LOOK_MS);
  }
  await distribution.local.groups.put('told', group);
  return now() - from;
}

/** @returns the time at which each message was sent. */
async function tell(): Promise<number[]> {
  await distribution.told.routes.put(
    {
      // Stores the arrival time of message k at index k.
      hear(k: number, done: (error: null, value: null) => void): void {
        const state = globalThis as { heardAt?: number[] };
        state.heardAt ??= [];
        state.heardAt[k] = Number(process.hrtime.bigint()) / 1e6;
        done(null, null);
      },
      times(done: (error: null, value: number[]) => void): void {
        done(null, (globalThis as { heardAt?: number[] }).heardAt ?? []);
      },
    },
    'listener',
  );
  const left: number[] = [];
  for (let k = 0; k < MESSAGES; k++) {
    left.push(now());
    void distribution.all.gossip.send([k], { service: 'listener', method: 'hear' });
    await sleep(k === 0 ? FIRST_MS : PAUSE_MS);
  }
  return left;
}
