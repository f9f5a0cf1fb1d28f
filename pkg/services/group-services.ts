/** The services of a group: each calls all of its members. */
import { callEach } from './call-each.ts';
import { type Groups, ALL } from './groups.ts';
import { type Methods, type Reply, type Method, tryOrReply } from './method.ts';
import type { ServiceProcess } from './service-process.ts';
import { LabError, errorCode, errorText } from '../core/errors.ts';
import { asString } from '../wire/schema.ts';
import type { PeriodicTasks } from './periodic.ts';
import type { GroupRumors } from './rumors/rumors.ts';
import { type Millis, millis } from '../core/ids.ts';
import type { CallTarget } from './message.ts';
import type { UpdateLog } from './update-log.ts';
import type { ArgumentBundler } from './argument-bundler.ts';
import { asNodeInfo, sidOf, type NodeInfo } from './node-info.ts';
import type { ServicePorts } from './ports.ts';
import type { Spawner } from './spawner.ts';
import { asCallRequest, type CallRequest } from './call-request.ts';

/** What every service of a group needs. */
export interface GroupContext {
  readonly gid: string;
  readonly groups: Groups;
  readonly process: ServiceProcess;
}

/** `<gid>.comm`: calls a method on every node of a group, and collects the answers. */
export function groupComm(context: GroupContext): Methods {
  return { send: ([args, remote], reply) => callAll(context, asCallRequest(args, remote), reply) };
}

/**
 * Calls all nodes that are currently in the group. Calls `reply` with two maps by short id, of errors and of
 * values, once every node has answered or failed.
 * @throws {LabError} `ERR_NO_GROUP`, `ERR_EMPTY_GROUP`, or for arguments that cannot be sent: one error for
 *   all.
 */
function callAll(context: GroupContext, call: Omit<CallRequest, 'node'>, reply: Reply): void {
  const { gid, groups, process } = context;
  callEach(process, { group: groups.getNonEmpty(gid), ...call }, reply);
}

interface GroupGossipContext extends GroupContext {
  readonly rumors: GroupRumors;
  readonly periodic: PeriodicTasks;
}

/** `<gid>.gossip`: spreads a message in a group by gossip, and runs functions periodically. */
export function groupGossip({
  gid,
  groups,
  process,
  rumors,
  periodic,
}: GroupGossipContext): Methods {
  const at: Method = ([ms, rpc], reply) => {
    groups.demandMembers(gid);
    reply(null, periodic.start(ms, rpc));
  };
  const send: Method = ([args, remote], reply, delivered) => {
    rumors.send(gid, { args, remote, reply, delivered });
  };
  return {
    send: Object.assign(send, { second: { name: 'delivered', at: 3 } }),
    fanOut: (_, reply) => reply(null, rumors.fanOut(gid)),
    // The callback comes after both arguments, although one of them is a function.
    at: Object.assign(at, { fixedArguments: 2 }),
    del: ([id], reply) => {
      const name = asString(id, 'id');
      const sid = name.split(':')[0] ?? '';
      // The function may run on a node that uses the group without being a member.
      const group = { ...groups.get(ALL), ...groups.get(gid) };
      const node = Object.hasOwn(group, sid) ? group[sid] : undefined;
      if (node === undefined) {
        throw new LabError(
          'ERR_NO_NODE',
          `"${name}" runs on ${sid}, which is neither in "${gid}" nor known`,
        );
      }
      process.call({ node, target: { service: 'gossip', method: 'del' }, args: [name] }, reply);
    },
  };
}

interface RelayContext extends GroupContext {
  readonly updateLog: UpdateLog;
}

/** How often an update is sent at most. It is repeated only if the clocks of machines differ. */
const UPDATE_ATTEMPTS_MAX = 3;

/** Methods of a group that call the method of the same name on each of its nodes. */
export function relayMethods(
  context: RelayContext,
  service: string,
  methods: readonly string[],
): Methods {
  const relayMethod = (method: string): Method => {
    return (args, reply) => {
      const target = { service, method };
      if (method === 'get') return callAll(context, { target, args }, reply);
      context.groups.demandMembers(context.gid);
      broadcastUpdate(context, { target, args }, reply);
    };
  };
  return Object.fromEntries(methods.map((method) => [method, relayMethod(method)]));
}

/** A call that changes the services or groups of every member. */
interface UpdateRequest {
  readonly target: CallTarget;
  readonly args: readonly unknown[];
  readonly timeoutMs?: Millis;
}

/**
 * Sends an update to all nodes of a group, and logs it for those that miss it: see `update-log.ts`.
 * @throws {LabError} what `callAll` throws.
 */
function broadcastUpdate(
  context: RelayContext,
  update: UpdateRequest,
  reply: Reply,
  attempts = UPDATE_ATTEMPTS_MAX,
): void {
  const { gid, updateLog } = context;
  const { target, args } = update;
  const note = updateLog.append(gid, target, args);
  callAll(context, { ...update, target: { ...target, note } }, (...answer) => {
    if (attempts === 1 || !updateLog.needsResend(target.service, note)) return reply(...answer);
    const replyWithFirstAnswer: Reply = () => reply(...answer);
    tryOrReply(replyWithFirstAnswer, () =>
      broadcastUpdate(context, update, replyWithFirstAnswer, attempts - 1),
    );
  });
}

/** The values that are summed over the nodes of a group. */
const SUMMED_KEYS: readonly unknown[] = ['counts', 'heapTotal', 'heapUsed'];

/** How long `spawn` waits for members that may refuse the new node. */
const ADMISSION_MS = millis(1000);

interface GroupStatusContext extends RelayContext {
  readonly ports: ServicePorts;
  readonly spawner: Spawner;
  readonly bundler: ArgumentBundler;
}

/** `<gid>.status`: the status of a group as one system; starts a node in it, and stops all its nodes. */
export function groupStatus(context: GroupStatusContext): Methods {
  return {
    get: ([key], reply) => {
      const target = { service: 'status', method: 'get' };
      callAll(context, { target, args: [key] }, (errors, values) => {
        if (SUMMED_KEYS.includes(key)) reply(errors, sum(values), values);
        else reply(errors, values);
      });
    },
    spawn: ([config], reply) => spawnIntoGroup(context, config, reply),
    stop: (_, reply) => stopGroup(context, reply),
  };
}

function sum(values: unknown): number {
  return Object.values(Object(values)).reduce<number>((total, value) => total + Number(value), 0);
}

/**
 * Starts a node, and adds it to the group at the new node, at this one and at all nodes of the group. If any of them
 * knows another node with its short id, the new node is stopped. Nodes that do not answer learn of it later.
 */
function spawnIntoGroup(context: GroupStatusContext, config: unknown, reply: Reply): void {
  const { gid, groups, bundler, spawner, updateLog } = context;
  groups.get(gid);
  spawner.spawn(config, (error, value) => {
    if (error !== null) return reply(error);
    const node = asNodeInfo(value, 'node');
    const settle: Reply = (failure) => {
      if (failure === null) reply(null, node);
      else discardNode(context, node, () => reply(failure));
    };
    // The group may have been deleted in the meantime.
    tryOrReply(settle, () => {
      groups.add(gid, node);
      updateLog.recordBaseline(gid, bundler.snapshot('groups', 'put', [gid, groups.get(gid)]));
      // The new node comes first: it must know the group before other nodes contact it.
      updateLog.bootstrap(node, [gid], (failure) => {
        if (failure !== null) return settle(failure);
        const target = { service: 'groups', method: 'add' };
        const update = { target, args: [gid, node], timeoutMs: ADMISSION_MS };
        tryOrReply(settle, () =>
          broadcastUpdate(context, update, (errors) => settle(findCollision(errors))),
        );
      });
    });
  });
}

/** Removes the node from the group on all reachable nodes, and stops it. */
function discardNode(context: GroupStatusContext, node: NodeInfo, then: () => void): void {
  const { gid, groups, process, ports } = context;
  const group = groups.has(gid) ? groups.get(gid) : {};
  const rem = { service: 'groups', method: 'rem' };
  const end = { service: 'status', method: 'stop' };
  callEach(process, { group, target: rem, args: [gid, sidOf(node, ports.digest)] }, () => {
    process.call({ node, target: end, args: [] }, then);
  });
}

/** Stops all other nodes of the group, and this one when they have answered. */
function stopGroup({ gid, groups, process, ports }: GroupStatusContext, reply: Reply): void {
  const { self, keyOf } = ports;
  const isOther = ([, node]: readonly [string, NodeInfo]): boolean => keyOf(node) !== keyOf(self);
  const others = Object.entries(groups.getNonEmpty(gid)).filter(isOther);
  const target = { service: 'status', method: 'stop' };
  callEach(process, { group: Object.fromEntries(others), target, args: [] }, (errors, values) => {
    reply(errors, { ...Object(values), [sidOf(self, ports.digest)]: self });
    ports.stop();
  });
}

/** An error for the first node that reported a collision of short ids; null if none did. */
function findCollision(errors: unknown): LabError | null {
  const all = Object.entries(Object(errors));
  const [first] = all.filter(([, error]) => errorCode(error) === 'ERR_SID_COLLISION');
  if (first === undefined) return null;
  const [sid, error] = first;
  return new LabError('ERR_SPAWN', `${sid} does not take the node in: ${errorText(error)}`);
}
