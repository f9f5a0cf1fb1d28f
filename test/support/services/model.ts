/**
 * Runs random operations on up to eight nodes and compares the results with a model of liveness and group membership.
 * Every group call must return a value from each live member, even one that has just restarted.
 */
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'chai';
import { Random } from '../../../pkg/core/random.ts';
import type { NodeInfo } from '../../../pkg/services/node-info.ts';
import type { Service } from '../../../pkg/services/calls/routes.ts';
import {
  awaitResponse,
  services,
  valueOf,
  valuesOf,
  type Cluster,
  type Member,
  type ResponseCallback,
} from './cluster.ts';

/** The maximum number of nodes, not counting the first. */
const OTHERS_MAX = 7;
const GID = 'crew';

/** Limits on boot time and on the number of polls until views agree. Both are generous, to allow for busy machines. */
const PATIENCE_MS = 30_000;
const LOOKS_MAX = 2000;

type Operation = (model: Model) => Promise<string | undefined>;

class Model {
  readonly cluster: Cluster;
  readonly first: Member;
  readonly random: Random;
  /** Live nodes, keyed by short ID. */
  readonly living = new Map<string, NodeInfo>();
  readonly stopped = new Map<string, NodeInfo>();
  /** The group's members, including stopped nodes that will rejoin when they restart. */
  readonly crew = new Set<string>();
  /** The latest version of the `news` service. `told` holds the version on each live node, if any. */
  news = 0;
  readonly told = new Map<string, number>();
  /** Nodes whose version of the `news` service the model can't predict. */
  readonly vague = new Set<string>();

  constructor(cluster: Cluster, first: Member, seed: number) {
    this.cluster = cluster;
    this.first = first;
    this.random = Random.fromSeed(seed);
  }

  get members(): string[] {
    return [...this.crew].filter((sid) => this.living.has(sid)).toSorted();
  }

  draw(nodes: ReadonlyMap<string, NodeInfo>): readonly [sid: string, node: NodeInfo] | undefined {
    return [...nodes][this.random.integer(Math.max(1, nodes.size))];
  }

  /**
   * Predicts which version of `news` a newly started node has. A member of the group receives the latest version. A
   * nonmember is unpredictable, because other nodes may still list it as a member and send it the service.
   */
  startedWith(sid: string): void {
    this.vague.delete(sid);
    if (this.crew.has(sid) && this.news > 0) this.told.set(sid, this.news);
    else this.told.delete(sid);
    if (!this.crew.has(sid)) this.vague.add(sid);
  }

  /** Calls a method of one of the node's local services. */
  on(node: NodeInfo, [service, method]: readonly [string, string], ...args: unknown[]) {
    const remote = { node, service, method, timeoutMs: PATIENCE_MS };
    return valueOf(this.cluster, (take) => this.first.local.comm.send(args, remote, take));
  }
}

const OPERATIONS: Readonly<Record<string, Operation>> = {
  async spawn(model) {
    const { cluster, first, living, stopped, crew } = model;
    if (living.size + stopped.size >= OTHERS_MAX) return undefined;
    const config = { ip: first.node.ip, port: 0, bootMs: PATIENCE_MS };
    const node = await valueOf(cluster, (take) => services(first, GID).status.spawn(config, take));
    const sid = cluster.sidOf(node as NodeInfo);
    living.set(sid, node as NodeInfo);
    crew.add(sid);
    model.startedWith(sid);
    return sid;
  },
  async stop(model) {
    const [sid, node] = model.draw(model.living) ?? [];
    if (sid === undefined || node === undefined) return undefined;
    await model.on(node, ['status', 'stop']);
    model.living.delete(sid);
    model.stopped.set(sid, node);
    return sid;
  },
  async startAgain(model) {
    const [sid, node] = model.draw(model.stopped) ?? [];
    if (sid === undefined || node === undefined) return undefined;
    const [by, starter] = (model.random.integer(2) === 0
      ? undefined
      : model.draw(model.living)) ?? ['first', model.first.node];
    await model.on(starter, ['status', 'spawn'], { ...node, bootMs: PATIENCE_MS });
    model.stopped.delete(sid);
    model.living.set(sid, node);
    model.startedWith(sid);
    expect(await model.on(node, ['status', 'get'], 'sid'), 'the first call').to.equal(sid);
    return `${sid} by ${by}`;
  },
  async put(model) {
    const chosen = [...model.living].filter(() => model.random.integer(4) > 0);
    const group = Object.fromEntries(chosen);
    await valueOf(model.cluster, (take) => model.first.local.groups.put(GID, group, take));
    model.crew.clear();
    for (const [sid] of chosen) model.crew.add(sid);
    return Object.keys(group).join(' ');
  },
  async add(model) {
    const [sid, node] = model.draw(model.living) ?? [];
    if (sid === undefined || node === undefined) return undefined;
    await valueOf(model.cluster, (take) => model.first.local.groups.add(GID, node, take));
    model.crew.add(sid);
    return sid;
  },
  async rem(model) {
    const [sid] = model.draw(model.living) ?? [];
    if (sid === undefined) return undefined;
    await valueOf(model.cluster, (take) => model.first.local.groups.rem(GID, sid, take));
    model.crew.delete(sid);
    return sid;
  },
  async tell(model) {
    const { cluster, first, members, told } = model;
    if (members.length === 0) return undefined;
    model.news += 1;
    const service = newsOf(model.news);
    await valuesOf(cluster, (take) => services(first, GID).routes.put(service, 'news', take));
    for (const sid of members) {
      told.set(sid, model.news);
      model.vague.delete(sid);
    }
    return `${model.news}`;
  },
  /**
   * Checks each member's version of `news`. This has to poll, because a member restarted by another node doesn't
   * receive the service until `model.first` learns of the restart.
   */
  async hear(model) {
    const { cluster, first, told } = model;
    const members = model.members.filter((sid) => !model.vague.has(sid));
    if (members.length === 0) return undefined;
    const wanted = Object.fromEntries(members.map((sid) => [sid, told.get(sid) ?? 'nothing']));
    await demandSoon(cluster, wanted, async () => {
      const remote = { service: 'news', method: 'read', timeoutMs: PATIENCE_MS };
      const { value } = await awaitResponse(cluster, (take) =>
        services(first, GID).comm.send([], remote, take),
      );
      const heard = Object(value) as Record<string, unknown>;
      return Object.fromEntries(members.map((sid) => [sid, heard[sid] ?? 'nothing']));
    });
    return JSON.stringify(wanted);
  },
  async call(model) {
    const { first } = model;
    const remote = { service: 'status', method: 'get', timeoutMs: PATIENCE_MS };
    return demandValues(model, (take) => services(first, GID).comm.send(['sid'], remote, take));
  },
  async gossip(model) {
    const { first } = model;
    const remote = { service: 'status', method: 'get' };
    return demandValues(model, (take) => {
      services(first, GID).gossip.send(['sid'], remote, undefined, take);
    });
  },
};

/** Creates a service that carries its version number with it when it's sent to another node. */
function newsOf(number: number): Service {
  return {
    number,
    read(callback: ResponseCallback): void {
      callback(null, Reflect.get(this, 'number'));
    },
  };
}

/** Polls until `look` returns the expected value, and fails after `LOOKS_MAX` attempts. */
async function demandSoon(
  cluster: Cluster,
  wanted: unknown,
  look: () => Promise<unknown>,
): Promise<void> {
  let seen = await look();
  for (let looks = 1; !isDeepStrictEqual(seen, wanted) && looks < LOOKS_MAX; looks++) {
    await cluster.settle();
    seen = await look();
  }
  expect(seen).to.deep.equal(wanted);
}

/** Expects a value from every live member. A node that has just stopped may produce an error or be omitted. */
async function demandValues(
  model: Model,
  call: (take: ResponseCallback) => void,
): Promise<string | undefined> {
  const { members } = model;
  if (members.length === 0) return undefined;
  const { error, value } = await awaitResponse(model.cluster, call);
  expect(Object.keys(Object(value)).toSorted(), String(error)).to.deep.equal(members);
  return members.join(' ');
}

/** Expects every live node's view to converge to exactly the set of live nodes. */
async function demandViews(model: Model): Promise<void> {
  const { first, living, cluster } = model;
  const all = [first.sid, ...living.keys()].toSorted();
  for (const node of [first.node, ...living.values()]) {
    await demandSoon(cluster, all, async () =>
      Object.keys(Object(await model.on(node, ['groups', 'get'], 'all'))).toSorted(),
    );
  }
  const crew = await valueOf(cluster, (take) => first.local.groups.get(GID, take));
  expect(Object.keys(Object(crew)).toSorted()).to.deep.equal(model.members);
}

/** @throws An error that lists the operations leading up to the failure. */
export async function runModel(cluster: Cluster, seed: number, steps: number): Promise<void> {
  const first = await cluster.start();
  const model = new Model(cluster, first, seed);
  await valueOf(cluster, (take) => first.local.groups.put(GID, {}, take));
  const names = Object.keys(OPERATIONS);
  const done: string[] = [];
  try {
    for (let step = 0; step < steps; step++) {
      const name = step < 3 ? 'spawn' : (names[model.random.integer(names.length)] ?? 'call');
      done.push(name);
      const what = await OPERATIONS[name]?.(model);
      done.push(what === undefined ? `${done.pop()}: nothing` : `${done.pop()} ${what}`);
    }
    done.push('views');
    await demandViews(model);
  } catch (error) {
    throw new Error(`seed ${seed}: ${done.join(', ')}: ${String(error)}`, { cause: error });
  }
}
