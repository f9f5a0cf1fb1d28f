/**
 * Spawns nodes into a group. Nodes that boot together are added as a batch. If we added them one by one, every member
 * would connect to each new node while the remaining nodes were still booting and competing for CPU time.
 */
import { propertiesOf } from '../../core/json.ts';
import type { GroupContext } from '../built-in-parts.ts';
import { callEach } from '../calls/call-each.ts';
import { type Reply, tryOrReply } from '../calls/method.ts';
import { LabError, errorCode, errorText } from '../../core/errors.ts';
import { millis } from '../../core/ids.ts';
import { asNodeInfo, sidOf, type NodeInfo } from '../node-info.ts';
import { broadcastUpdate } from './group-services.ts';

/** How long `spawn` waits for members to accept or reject the new node. */
const ADMISSION_MS = millis(1000);

/** A batch of booted nodes is admitted when no other node boots within this time, or when it reaches this size. */
const NEXT_BOOT_MS = millis(500);
const BATCH_SIZE_MAX = 128;

interface BootedNode {
  readonly node: NodeInfo;
  readonly reply: Reply;
}

export class GroupAdmission {
  readonly #context: GroupContext;
  readonly #waiting: BootedNode[] = [];
  #booting = 0;

  constructor(context: GroupContext) {
    this.#context = context;
  }

  /**
   * Starts a node and adds it to the group on the new node, this node, and every member. If any of them reports a short
   * ID collision, the new node is stopped. Members that don't respond learn about the new node later.
   */
  spawn(config: unknown, reply: Reply): void {
    const { gid, groups, spawner, process } = this.#context;
    groups.get(gid);
    spawner.spawn(config, (error, value) => {
      this.#booting -= 1;
      if (error === null) this.#waiting.push({ node: asNodeInfo(value, 'node'), reply });
      else reply(error);
      const timer = `admit:${gid}`;
      process.clearTimer(timer);
      if (this.#booting <= 0 || this.#waiting.length >= BATCH_SIZE_MAX) this.#admitWaiting();
      else process.setTimer(timer, NEXT_BOOT_MS, () => this.#admitWaiting());
    });
    this.#booting += 1;
  }

  #admitWaiting(): void {
    const context = this.#context;
    const { gid, groups, bundler, spawner, updateLog } = context;
    const added: BootedNode[] = [];
    for (const { node, reply } of this.#waiting.splice(0)) {
      const settle: Reply = (failure) => {
        if (failure === null) reply(null, node);
        else discardNode(context, node, () => reply(failure));
      };
      // Check that the group still exists, because it may have been deleted while the node was booting.
      tryOrReply(settle, () => {
        groups.get(gid);
        groups.add(gid, node);
        added.push({ node, reply: settle });
      });
    }
    if (added.length === 0) return;

    updateLog.recordBaseline(gid, bundler.snapshot('groups', 'put', [gid, groups.get(gid)]));
    const ready: BootedNode[] = [];
    let pending = added.length;
    const nodes = added.map(({ node }) => node);
    // Don't announce this batch to its own nodes, because they receive the whole group. The exception is restarted
    // nodes, which have an older view of the group.
    const informed = nodes
      .filter((node) => !spawner.isSuccessor(node))
      .map((node) => groups.sidOf(node));
    // Update the new nodes first, because they must know the group before other nodes contact them.
    updateLog.pull([gid], nodes, () => {
      for (const arrival of added) {
        updateLog.hand(arrival.node, [gid], (failure) => {
          if (failure === null) ready.push(arrival);
          else arrival.reply(failure);
          pending -= 1;
          if (pending > 0) return;

          for (const each of ready) this.#announce(each, new Set(informed));
        });
      }
    });
  }

  #announce({ node, reply }: BootedNode, except: ReadonlySet<string>): void {
    const { gid } = this.#context;

    const target = { service: 'groups', method: 'add' };
    const update = { target, args: [gid, node], timeoutMs: ADMISSION_MS, except };
    tryOrReply(reply, () =>
      broadcastUpdate(this.#context, update, (errors) => reply(findCollision(errors))),
    );
  }
}

/** Removes the node from the group on all reachable members, then stops it. */
function discardNode(context: GroupContext, node: NodeInfo, then: () => void): void {
  const { gid, groups, process, ports } = context;
  const group = groups.has(gid) ? groups.get(gid) : {};
  const rem = { service: 'groups', method: 'rem' };
  const end = { service: 'status', method: 'stop' };
  callEach(process, { group, target: rem, args: [gid, sidOf(node, ports.digest)] }, () => {
    process.call({ node, target: end, args: [] }, then);
  });
}

/** Returns an error for the first node that reported a short ID collision, or null if none did. */
function findCollision(errors: unknown): LabError | null {
  const all = Object.entries(propertiesOf(errors));
  const [first] = all.filter(([, error]) => errorCode(error) === 'ERR_SID_COLLISION');
  if (first === undefined) return null;
  const [sid, error] = first;
  return new LabError('ERR_SPAWN', `${sid} rejected the new node: ${errorText(error)}`);
}
