/**
 * Applies random updates to a group while its nodes are paused, partitioned, killed, and restarted. Once the cluster is
 * quiescent, the live nodes must agree on the services, the groups, and which nodes are alive. Each gossip message must
 * have reached every intended process exactly once, and each callback must have run exactly once.
 *
 * The updates come from two clients (`tellers`) outside the group, one of which may crash.
 */
import { expect } from 'chai';
import { errorText, invariant } from '../../../pkg/core/errors.ts';
import { Random } from '../../../pkg/core/random.ts';
import type { Group } from '../../../pkg/services/groups/groups.ts';
import type { NodeInfo } from '../../../pkg/services/node-info.ts';
import { services, valueOf, awaitResponse, type Member, type ResponseCallback } from './cluster.ts';
import type { SimulatedCluster } from './simulated.ts';

const GID = 'crew';
const TEAM = 'team';
const NODES_MAX = 7;

/** The longest pause, the longest partition, and the time allowed for convergence, in milliseconds. */
const PAUSE_MS_MAX = 25_000;
const CUT_MS_MAX = 20_000;
const QUIET_MS = 40_000;

/** The time limit for `status.spawn()`, which boots a node and should wait only briefly for the other members. */
const SPAWN_MS_MAX = 2500;

/**
 * A process shouldn't receive gossip that was sent before it started, but we allow a margin of this many milliseconds.
 */
const CLOSE_MS = 50;

/**
 * A service that reports each gossip message that a member receives. It can call the test's global `heardNews()`
 * function because all simulated nodes run in the test process.
 */
const ear = {
  hear(news: number): void {
    const { status } = (Reflect.get(globalThis, 'distribution') as Member).local;
    status.get('sid', (_, sid) => (Reflect.get(globalThis, 'heardNews') as Hear)(sid, news));
  },
};

type Hear = (sid: string, news: number) => void;

interface Process {
  readonly node: NodeInfo;
  begunAt: number;
  /** When the process resumes, or 0 if it isn't paused. */
  pausedUntil: number;
}

type Operation = (run: Run) => Promise<string | undefined>;

/** A gossip message. */
interface News {
  readonly sentAt: number;
  /** The processes that the message still has to reach, as named by `Run.nameOf`. */
  readonly readers: Set<string>;
}

class Run {
  readonly cluster: SimulatedCluster;
  /** The clients that send updates. The first one also spawns the nodes. */
  readonly tellers: Member[];
  readonly random: Random;
  readonly living = new Map<string, Process>();
  readonly stopped = new Map<string, NodeInfo>();
  /** The latest version of each service sent to the group, or undefined if the service was removed. */
  readonly versions = new Map<string, number | undefined>();
  /**
   * The short IDs of the expected members of the `team` group. Only the nodes in the `crew` group know about `team`.
   */
  team: Set<string> | undefined;
  readonly news: News[] = [];
  readonly wrong: string[] = [];
  /** The gossip messages that each process has received. */
  readonly heard = new Set<string>();
  /** How many times each callback was called. */
  readonly callbacks: { readonly of: string; calls: number }[] = [];
  /** The partitioned nodes, and when the partition heals. */
  cut: { readonly sids: ReadonlySet<string>; readonly until: number } = {
    sids: new Set(),
    until: 0,
  };
  #version = 0;

  constructor(cluster: SimulatedCluster, tellers: readonly Member[], seed: number) {
    this.cluster = cluster;
    this.tellers = [...tellers];
    this.random = Random.fromSeed(seed);
  }

  get now(): number {
    return this.cluster.sim.now;
  }

  get next(): number {
    this.#version += 1;
    return this.#version;
  }

  draw<T>(from: ReadonlyMap<string, T>): readonly [string, T] | undefined {
    return [...from][this.random.integer(Math.max(1, from.size))];
  }

  get awake(): ReadonlyMap<string, Process> {
    return new Map([...this.living].filter(([, { pausedUntil }]) => pausedUntil === 0));
  }

  get first(): Member {
    const [first] = this.tellers;
    invariant(first, 'the first program lives');
    return first;
  }

  get isCut(): boolean {
    return this.cut.until > this.now;
  }

  /**
   * Has a random client send an update to the group. Paused nodes don't respond, so per-node errors are ignored.
   * @returns False if the whole call failed because there were no members to update.
   */
  async tell(service: 'routes' | 'groups', method: string, ...args: unknown[]): Promise<boolean> {
    const teller = this.tellers[this.random.integer(this.tellers.length)] ?? this.first;
    const methods = services(teller, GID)[service] as unknown as Record<string, Tell>;
    const take = `${service}.${method}`;
    const { error } = await this.ask(take, (answer) => methods[method]?.(...args, answer));
    return !(error instanceof Error);
  }

  /** Makes a call, and counts how many times its callback runs. */
  ask(of: string, invoke: (take: ResponseCallback) => unknown): ReturnType<typeof awaitResponse> {
    const callback = { of: `${of} at ${Math.round(this.now)}`, calls: 0 };
    this.callbacks.push(callback);
    return awaitResponse(this.cluster, (take) =>
      invoke((...answer) => {
        callback.calls += 1;
        take(...answer);
      }),
    );
  }

  /**
   * Returns whether we can kill a member without losing updates. Each client learns of the other client's updates
   * through the members, so at least one surviving member must have been up long enough to receive them. If only one
   * client is left, this method first waits for every member to catch up.
   */
  async mayLose(): Promise<boolean> {
    const old = [...this.living.values()].filter(({ begunAt }) => begunAt + CUT_MS_MAX < this.now);
    if (this.tellers.length > 1) return old.length > 1;
    if (this.living.size < 3) return false;
    await this.wait(PAUSE_MS_MAX + QUIET_MS);
    return true;
  }

  nameOf(sid: string): string {
    return `${sid}, which began at ${this.living.get(sid)?.begunAt}`;
  }

  /** Advances time, resuming each paused node when its pause ends. */
  async wait(ms: number): Promise<void> {
    const end = this.now + ms;
    while (this.now < end) {
      for (const process of this.living.values()) {
        if (process.pausedUntil === 0 || process.pausedUntil > this.now) continue;
        process.pausedUntil = 0;
        this.cluster.sim.resume(process.node);
      }
      await this.cluster.settle();
    }
  }

  hear(sid: string, news: number): void {
    const key = `${news} at ${this.nameOf(sid)}`;
    if (this.heard.has(key)) this.wrong.push(`twice: ${key}`);
    this.heard.add(key);
    const { sentAt = 0, readers } = this.news[news] ?? {};
    readers?.delete(this.nameOf(sid));
    if ((this.living.get(sid)?.begunAt ?? 0) > sentAt + CLOSE_MS) {
      this.wrong.push(`gossip of ${Math.round(sentAt)} runs at ${sid}, which began later`);
    }
  }
}

type Tell = (...args: unknown[]) => void;

const OPERATIONS: Readonly<Record<string, Operation>> = {
  async spawn(run) {
    const { cluster, tellers, first, living, stopped } = run;
    if (living.size + stopped.size >= NODES_MAX) return undefined;
    const before = run.now;
    const config = { ip: first.node.ip, port: 0 };
    const { error, value } = await run.ask('spawn', (take) =>
      services(first, GID).status.spawn(config, take),
    );
    const ms = run.now - before;
    if (error !== null) run.wrong.push(`the group cannot grow: ${errorText(error)}`);
    else if (ms > SPAWN_MS_MAX) run.wrong.push(`the group grows only after ${Math.round(ms)} ms`);
    if (error !== null) return 'failed';
    const node = value as NodeInfo;
    living.set(cluster.sidOf(node), { node, begunAt: before, pausedUntil: 0 });
    for (const { local } of tellers) {
      await valueOf(cluster, (take) => local.groups.add(GID, node, take));
    }
    return cluster.sidOf(node);
  },
  async pause(run) {
    const [sid, process] = run.draw(run.awake) ?? [];
    if (sid === undefined || process === undefined || run.awake.size < 2) return undefined;
    const ms = 1000 + run.random.integer(PAUSE_MS_MAX);
    process.pausedUntil = run.now + ms;
    run.cluster.sim.pause(process.node);
    return Promise.resolve(`${sid} for ${ms} ms`);
  },
  /**
   * Partitions a random set of members from the rest. The two clients always stay on the same side, because the first
   * client spawns the nodes.
   */
  async cut(run) {
    const sids = [...run.living.keys()].filter(() => run.random.integer(2) > 0);
    if (run.isCut || sids.length === 0) return undefined;
    const ms = 1000 + run.random.integer(CUT_MS_MAX);
    const nodes = sids.flatMap((sid) => run.living.get(sid)?.node ?? []);
    run.cut = { sids: new Set(sids), until: run.now + ms };
    run.cluster.sim.cut(nodes, ms);
    return Promise.resolve(`${sids.join(' ')} for ${ms} ms`);
  },
  async kill(run) {
    if (run.awake.size === 0 || !(await run.mayLose())) return undefined;
    const [sid, process] = run.draw(run.awake) ?? [];
    if (sid === undefined || process === undefined) return undefined;
    run.cluster.sim.kill(process.node);
    for (const { readers } of run.news) readers.delete(run.nameOf(sid));
    run.living.delete(sid);
    run.stopped.set(sid, process.node);
    return sid;
  },
  async killTeller(run) {
    const [, second] = run.tellers;
    if (second === undefined || run.living.size < 2) return undefined;
    await run.wait(PAUSE_MS_MAX + QUIET_MS);
    run.tellers.pop();
    run.cluster.sim.kill(second.node);
    return second.sid;
  },
  async startAgain(run) {
    const [sid, node] = run.draw(run.stopped) ?? [];
    if (sid === undefined || node === undefined || run.isCut) return undefined;
    const begunAt = run.now;
    const teller = run.tellers[run.random.integer(run.tellers.length)] ?? run.first;
    await valueOf(run.cluster, (take) => teller.local.status.spawn(node, take));
    run.stopped.delete(sid);
    run.living.set(sid, { node, begunAt, pausedUntil: 0 });
    return sid;
  },
  async put(run) {
    const [name, version] = [`s${run.random.integer(3)}`, run.next];
    if (!(await run.tell('routes', 'put', serviceOf(version), name))) return undefined;
    run.versions.set(name, version);
    return `${name} ${version}`;
  },
  async rem(run) {
    const name = `s${run.random.integer(3)}`;
    if (run.versions.get(name) === undefined) return undefined;
    if (!(await run.tell('routes', 'rem', name))) return undefined;
    run.versions.set(name, undefined);
    return name;
  },
  async team(run) {
    const chosen = [...run.living].filter(() => run.random.integer(2) > 0);
    const group: Group = Object.fromEntries(chosen.map(([sid, { node }]) => [sid, node]));
    if (!(await run.tell('groups', 'put', TEAM, group))) return undefined;
    run.team = new Set(Object.keys(group));
    return Object.keys(group).join(' ');
  },
  async join(run) {
    const [sid, process] = run.draw(run.living) ?? [];
    if (sid === undefined || process === undefined || run.team === undefined) return undefined;
    if (!(await run.tell('groups', 'add', TEAM, process.node))) return undefined;
    run.team.add(sid);
    return sid;
  },
  async leave(run) {
    const sid = [...(run.team ?? [])][run.random.integer(Math.max(1, run.team?.size ?? 0))];
    if (sid === undefined) return undefined;
    if (!(await run.tell('groups', 'rem', TEAM, sid))) return undefined;
    run.team?.delete(sid);
    return sid;
  },
  async gossip(run) {
    if (run.living.size === 0) return undefined;
    const readers = new Set([...run.living.keys()].map((sid) => run.nameOf(sid)));
    const news = run.news.push({ sentAt: run.now, readers }) - 1;
    const remote = { service: 'ear', method: 'hear' };
    const { error } = await run.ask('gossip.send', (take) =>
      services(run.first, GID).gossip.send([news], remote, take),
    );
    // Expect no deliveries if the whole call failed, which means that the client considers every member dead.
    if (error instanceof Error) readers.clear();
    return `${news}`;
  },
  async wait(run) {
    const ms = run.random.integer(15_000);
    await run.wait(ms);
    return `${ms} ms`;
  },
};

/** Creates a service that can be sent to other nodes and reports its version. */
function serviceOf(version: number) {
  return {
    version,
    read(callback: ResponseCallback): void {
      callback(null, Reflect.get(this, 'version'));
    },
  };
}

/** Compares a node's services and groups with the expected ones, and records any differences. */
async function compare(run: Run, sid: string, node: NodeInfo): Promise<void> {
  const { cluster, first, tellers, versions, living, team } = run;
  const on = async (service: string, method: string, ...args: unknown[]): Promise<unknown> => {
    const remote = { node, service, method };
    const { value } = await awaitResponse(cluster, (t) => first.local.comm.send(args, remote, t));
    return value;
  };
  for (const [name, version] of versions) {
    const found = await on(name, 'read');
    if (found !== version) run.wrong.push(`${sid} has ${name} ${String(found)}, not ${version}`);
  }
  const views = [
    ['all', [...living.keys(), ...tellers.map((teller) => teller.sid)]],
    [GID, [...living.keys()]],
    ...(team === undefined ? [] : [[TEAM, [...team].filter((each) => living.has(each))]]),
  ] as const;
  for (const [gid, expected] of views as readonly (readonly [string, readonly string[]])[]) {
    const seen = Object.keys(Object(await on('groups', 'get', gid))).toSorted();
    const wanted = [...expected].toSorted();
    if (seen.join() !== wanted.join()) {
      run.wrong.push(`${sid} sees ${gid} as ${seen.join(' ')}, not ${wanted.join(' ')}`);
    }
  }
}

/** Runs one random scenario. On failure, the error lists every operation performed and every problem found. */
export async function runGroupConvergenceScenario(
  cluster: SimulatedCluster,
  seed: number,
  steps: number,
): Promise<void> {
  const tellers = [await cluster.start(), await cluster.start()] as const;
  const run = new Run(cluster, tellers, seed);
  Reflect.set(globalThis, 'heardNews', (sid: string, news: number) => run.hear(sid, news));
  for (const { local } of tellers)
    await valueOf(cluster, (take) => local.groups.put(GID, {}, take));
  const done: string[] = [];
  for (let i = 0; i < 3; i++) done.push(`spawn ${await OPERATIONS['spawn']?.(run)}`);
  // Have the client that spawns nodes install the service, so that it can pass the service on to new nodes even if no
  // other node is reachable.
  await run.ask('routes.put', (take) => services(run.first, GID).routes.put(ear, 'ear', take));
  const names = Object.keys(OPERATIONS);
  for (let step = 0; step < steps; step++) {
    const name = names[run.random.integer(names.length)] ?? 'wait';
    const what = await OPERATIONS[name]?.(run);
    await run.wait(0);
    if (what !== undefined) done.push(`${Math.round(run.now)}: ${name} ${what}`);
  }
  await run.wait(PAUSE_MS_MAX + QUIET_MS);
  for (const [sid, { node }] of run.living) await compare(run, sid, node);
  for (const [news, { readers }] of run.news.entries()) {
    for (const reader of readers) run.wrong.push(`news ${news} has not reached ${reader}`);
  }
  for (const { of, calls } of run.callbacks) {
    if (calls !== 1) run.wrong.push(`the callback of ${of} was called ${calls} times`);
  }
  Reflect.deleteProperty(globalThis, 'heardNews');
  expect(run.wrong, `seed ${seed}: ${done.join(', ')}`).to.deep.equal([]);
}
