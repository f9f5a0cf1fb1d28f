/** Group services, which operate on all members of a group. */
import type { GroupContext } from '../built-in-parts.ts';
import { callEach } from '../calls/call-each.ts';
import { packSendArguments } from '../calls/copy-arguments.ts';
import { ALL } from './groups.ts';
import { type Methods, type Reply, type Method, tryOrReply } from '../calls/method.ts';
import { LabError } from '../../core/errors.ts';
import { asString } from '../../wire/schema.ts';
import type { Millis } from '../../core/ids.ts';
import type { CallTarget } from '../message.ts';
import { asCallRequest, type CallRequest } from '../calls/call-request.ts';

/** `<gid>.comm`: calls a method on every node in a group and collects the responses. */
export function groupComm(context: GroupContext): Methods {
  const send: Method = ([args, remote], reply) =>
    callAll(context, asCallRequest(args, remote), reply);
  return { send: Object.assign(send, { copyArguments: packSendArguments(context.bundler) }) };
}

/**
 * Calls every node that is currently in the group. See `callEach` for the arguments passed to `reply`.
 * @throws {LabError} `ERR_NO_GROUP`, `ERR_EMPTY_GROUP`, or a single error if the arguments can't be sent.
 */
export function callAll(
  context: GroupContext,
  call: Omit<CallRequest, 'node'>,
  reply: Reply,
): void {
  const { gid, groups, process } = context;
  callEach(process, { group: groups.getNonEmpty(gid), ...call }, reply);
}

/** `<gid>.gossip`: spreads messages through a group by gossip, and runs functions periodically. */
export function groupGossip(context: GroupContext): Methods {
  const { gid, groups, process, bundler, rumors, periodic } = context;
  const at: Method = ([ms, rpc], reply) => {
    groups.demandMembers(gid);
    reply(null, periodic.start(ms, rpc));
  };
  const send: Method = ([args, remote], reply, delivered) => {
    rumors.send(gid, { args, remote, reply, delivered });
  };
  return {
    send: Object.assign(send, {
      copyArguments: packSendArguments(bundler),
      second: { name: 'delivered', at: 3 },
    }),
    fanOut: (_, reply) => reply(null, rumors.fanOut(gid)),
    // The second argument is a function, so make sure that it isn't mistaken for the callback.
    at: Object.assign(at, { fixedArguments: 2 }),
    del: ([id], reply) => {
      const name = asString(id, 'id');
      const sid = name.split(':')[0] ?? '';
      // Search `all` too, because the node that runs the task may use the group without being a member.
      const group = { ...groups.get(ALL), ...groups.get(gid) };
      const node = Object.hasOwn(group, sid) ? group[sid] : undefined;
      if (node === undefined) {
        throw new LabError(
          'ERR_NO_NODE',
          `Periodic task "${name}" runs on node ${sid}, but that node isn't in group "${gid}" or "${ALL}".`,
        );
      }
      process.call({ node, target: { service: 'gossip', method: 'del' }, args: [name] }, reply);
    },
  };
}

/** How many times an update can be sent. We only resend it if clock skew makes an older update look newer. */
const UPDATE_ATTEMPTS_MAX = 3;

/** Creates group methods that call the method of the same name on each member. */
export function relayMethods(
  context: GroupContext,
  service: string,
  methods: readonly string[],
): Methods {
  const relayMethod = (method: string): Method => {
    const relay: Method = (args, reply) => {
      const target = { service, method };
      if (method === 'get') return callAll(context, { target, args }, reply);
      context.groups.demandMembers(context.gid);
      broadcastUpdate(context, { target, args }, reply);
    };
    return Object.assign(relay, {
      copyArguments: (args: readonly unknown[]) => context.bundler.snapshot(service, method, args),
    });
  };
  return Object.fromEntries(methods.map((method) => [method, relayMethod(method)]));
}

/** A call that changes the services or groups of every member. */
interface UpdateRequest {
  readonly target: CallTarget;
  readonly args: readonly unknown[];
  readonly timeoutMs?: Millis;
  /** The short IDs of members that already have this change. */
  readonly except?: ReadonlySet<string>;
}

/**
 * Sends an update to every node in a group, and logs the update in case a node misses it. See `update-log.ts`.
 * @throws {LabError} the same errors as `callAll`.
 */
export function broadcastUpdate(
  context: GroupContext,
  update: UpdateRequest,
  reply: Reply,
  attempts = UPDATE_ATTEMPTS_MAX,
): void {
  const { gid, groups, process, updateLog } = context;
  const { except, ...call } = update;
  const { target, args } = call;
  const note = updateLog.append(gid, target, args);
  const members = Object.entries(groups.getNonEmpty(gid)).filter(
    ([sid]) => except?.has(sid) !== true,
  );
  const group = Object.fromEntries(members);
  callEach(process, { ...call, group, target: { ...target, note } }, (...answer) => {
    if (attempts === 1 || !updateLog.needsResend(target.service, note)) return reply(...answer);
    const replyWithFirstAnswer: Reply = () => reply(...answer);
    tryOrReply(replyWithFirstAnswer, () =>
      broadcastUpdate(context, update, replyWithFirstAnswer, attempts - 1),
    );
  });
}
