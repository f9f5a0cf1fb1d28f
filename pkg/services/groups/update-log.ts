/**
 * The group update log, which lets nodes catch up on changes that they missed. An update is a call to all members of a
 * group that changes their services (`<group>.routes.put`, `rem`) or their groups (`<group>.groups.put`, `add`, `rem`,
 * `del`). Each update has a subject: the service, group, or member that it changes. The author and the receivers keep
 * an update until a newer one has the same subject. The call's `note` field carries the update's metadata (its stamp).
 *
 * The last writer wins: updates take effect in timestamp order, regardless of when they arrive. A timestamp is the
 * wall-clock time, raised if necessary to exceed every timestamp that the author has seen. A member may report a newer
 * update whose timestamp is in the future according to the author's clock. That means that the clocks are skewed, so
 * the author resends its own update with a higher timestamp.
 *
 * A node misses updates if it's declared dead after a long silence, loses its connection, or restarts. When the node
 * comes back, it gets a summary of each update from that update's author. If the author is gone, every node that has
 * the update sends a summary. The returning node then requests the updates that it's missing. The log sends no messages
 * while nothing is changing.
 */
import { errorCode } from '../../core/errors.ts';
import { millis } from '../../core/ids.ts';
import { asArray } from '../../wire/schema.ts';
import { callEach, isFailure } from '../calls/call-each.ts';
import type { UpdateObserver } from '../companion.ts';
import { ALL, type Groups } from './groups.ts';
import type { UpdateStamp, CallTarget } from '../message.ts';
import { asNodeInfo, type NodeInfo } from '../node-info.ts';
import type { ServicePorts } from '../ports.ts';
import { tryOrReply, type Methods, type Reply } from '../calls/method.ts';
import { INTERNAL_RPC } from '../calls/rpc.ts';
import type { ServiceProcess } from '../service-process.ts';
import {
  REMOVALS_MAX,
  asSummaries,
  asUpdates,
  inBatches,
  isRemoval,
  isSmall,
  subjectOf,
  summarizeUpdate,
  type UpdateSummary,
  type GroupUpdate,
} from './group-update.ts';
import { propertiesOf } from '../../core/json.ts';

/** To break ties, each process adds a random fraction of a millisecond to its timestamps, out of this many choices. */
const TIE_BREAKERS = 4096;

/**
 * How long a node has to respond to a summary, and how many times to send it. We avoid a single long timeout because a
 * hung node isn't declared dead while a call to it is pending. See `silent-members.ts`.
 */
const SYNC_TIMEOUT_MS = millis(5000);
const SYNC_ATTEMPTS_MAX = 12;

/** How many members to pull updates from before bootstrapping a new process, and the timeout for each pull. */
const PULL_PEERS_MAX = 3;
const PULL_TIMEOUT_MS = millis(300);

/** How long to wait for in-flight updates before offering this node's updates to a new member. See `#offerSoon`. */
const OFFER_DELAY_MS = millis(1000);

/** How many members send summaries as a backup, even when an update's author appears to be alive. */
const BACKUP_SENDERS = 2;

export class UpdateLog implements UpdateObserver {
  readonly #ports: ServicePorts;
  readonly #process: ServiceProcess;
  readonly #groups: Groups;
  /** Keyed by subject. */
  readonly #updates = new Map<string, GroupUpdate>();
  /** The subject of each update that removes something, oldest first. Only removals are evicted to save space. */
  readonly #removals = new Set<string>();
  readonly #tieBreaker: number;
  readonly #startedAt: number;
  #newestTimestamp = 0;
  /** The latest timestamp of any update that, according to a peer, supersedes one of this node's updates. */
  #newestConflict = 0;

  constructor(ports: ServicePorts, process: ServiceProcess, groups: Groups) {
    this.#ports = ports;
    this.#process = process;
    this.#groups = groups;
    this.#startedAt = ports.wallMs();
    this.#tieBreaker = ports.random.fork('notes').integer(TIE_BREAKERS) / TIE_BREAKERS;
    groups.onChange((gid) => {
      if (groups.has(gid)) return;
      for (const [key, update] of this.#updates) if (update.gid === gid) this.#forget(key);
    });
  }

  /**
   * The methods that other nodes call. `compare` takes summaries and returns the subjects that this node is missing,
   * and `hand` delivers those updates. `newer` takes summaries and returns the updates that the caller is missing.
   * In `quick` mode, `newer` returns `true` instead if the updates don't fit in one batch. In `first` mode, it returns
   * only the first batch.
   */
  get service(): Methods {
    return {
      compare: ([list], reply) => {
        const missing = asSummaries(list).filter((summary) => !this.#isKnown(summary));
        reply(null, missing.map(subjectOf));
      },
      newer: ([gids, list, amount], reply) => {
        const known = new Map(asSummaries(list).map((summary) => [subjectOf(summary), summary.at]));
        const isNew = (update: GroupUpdate): boolean =>
          (known.get(subjectOf(update)) ?? -1) < update.at;
        const newer = this.#updatesOf(asArray(gids, 'gids', Infinity)).filter(isNew);
        if (amount === 'first') reply(null, inBatches(newer)[0] ?? []);
        else reply(null, amount === 'quick' && !isSmall(newer) ? true : newer);
      },
      hand: ([list, lost], reply) => {
        const updates = asUpdates(list);
        const lostNodes = asArray(lost, 'lost', Infinity).map((node) => asNodeInfo(node, 'lost'));
        const living = Object.values(this.#groups.get(ALL)).map(this.#ports.keyOf);
        for (const update of updates.toSorted((a, b) => a.at - b.at)) this.#applyMissed(update);
        // `#applyMissed` only queues each update's method. Jobs run in order, so this job runs after those methods.
        this.#process.enqueue(() => {
          for (const gone of lostNodes) {
            if (!living.includes(this.#ports.keyOf(gone))) this.#groups.markLost(gone);
          }
          reply(null, true);
        });
      },
    };
  }

  /**
   * Logs an update that this node is about to send to every node in a group.
   * @returns the stamp that the calls must carry.
   * @throws {LabError} if the arguments can't be sent.
   */
  append(gid: string, target: CallTarget, args: readonly unknown[]): UpdateStamp {
    this.#newestTimestamp =
      Math.max(Math.floor(this.#newestTimestamp) + 1, this.#ports.wallMs()) + this.#tieBreaker;
    const update = this.#createUpdate(gid, target, args, this.#newestTimestamp);
    this.#store(update);
    const { by, at, name, sid } = update;
    return { gid, by, at, name, sid };
  }

  applied(target: CallTarget, stamp: UpdateStamp, args: unknown): void {
    const { service, method } = target;
    const { gid, by, at, name, sid } = stamp;
    this.#recordApplied({ gid, by, at, name, sid, service, method, args });
  }

  /** Stores an update that was just applied, then reapplies any newer updates so that the newest one wins. */
  #recordApplied(update: GroupUpdate): void {
    for (const newer of this.#newerThan(update, update)) this.#apply(newer);
    this.#store(update);
    const { service, method, at } = update;
    // If we learn about a new member late, offer it our updates, because it may have missed them. Skip members that
    // joined before this process started.
    const isLate = at > this.#startedAt && this.#ports.wallMs() - at > PULL_TIMEOUT_MS;
    if (service === 'groups' && method === 'add' && isLate) this.#offerSoon(update);
  }

  newerTimestamp(target: CallTarget, stamp: UpdateStamp): number | undefined {
    return this.#newerThan(target, stamp).at(-1)?.at;
  }

  observeNewer(timestamp: number): void {
    this.#newestTimestamp = Math.max(this.#newestTimestamp, timestamp);
    this.#newestConflict = Math.max(this.#newestConflict, timestamp);
  }

  /**
   * Whether an update must be resent with a higher timestamp. That's the case if a peer reported a newer update that
   * is in the future according to our clock, which means that the clocks are skewed. If the reported update isn't in
   * the future, it really was made later, so it wins.
   */
  needsResend(service: string, stamp: UpdateStamp): boolean {
    const isLast = this.#updates.get(subjectOf({ ...stamp, service }))?.at === stamp.at;
    return isLast && this.#newestConflict > Math.max(stamp.at, this.#ports.wallMs() + 1);
  }

  /**
   * Logs a group's current members with timestamp 0, so that a new process learns that the group exists. Does
   * nothing if the log already has a `groups.put` or `groups.del` update for the group with a nonzero timestamp.
   */
  recordBaseline(gid: string, args: readonly unknown[]): void {
    const update = this.#createUpdate(gid, { service: 'groups', method: 'put' }, args, 0);
    const key = subjectOf(update);
    if ((this.#updates.get(key)?.at ?? 0) === 0) this.#updates.set(key, update);
  }

  /** Sends a node the updates that it may have missed because its connection broke. */
  resync(node: NodeInfo): void {
    this.#push(node, this.#updatesToPush(node), ignoreResponse);
  }

  /** Readmits a node that has come back or restarted. The node rejoins its groups once it has the groups' updates. */
  readmit(node: NodeInfo): void {
    this.#push(node, this.#updatesToPush(node), this.#restoreAfterSync(node, ignoreResponse));
  }

  /**
   * Readmits a process that this node spawned to replace an earlier one.
   * @param done Called when the process has rejoined its groups or has become unreachable again.
   */
  readmitSuccessor(node: NodeInfo, done: Reply): void {
    const gids = this.#gidsOf(node);
    const restore = this.#restoreAfterSync(node, done);
    this.pull(gids, [node], () => this.hand(node, gids, restore));
  }

  #restoreAfterSync(node: NodeInfo, done: Reply): Reply {
    const before = this.#newestTimestamp;
    return (error) => {
      if (errorCode(error) === 'ERR_UNREACHABLE') return done(error);
      tryOrReply(done, () => {
        this.#groups.restore(node);
        // Sync again if updates were made during the sync, because the node missed them.
        if (this.#newestTimestamp > before) this.resync(node);
        done(null);
      });
    };
  }

  /** Sends a new process all the updates for its groups. Call `pull` first. */
  hand(node: NodeInfo, gids: readonly string[], done: Reply): void {
    this.#push(node, this.#updatesOf(gids), done);
  }

  /** Fetches updates from a few existing members, in case other programs made updates that this node doesn't have. */
  pull(gids: readonly string[], newNodes: readonly NodeInfo[], done: () => void): void {
    const { keyOf, self, random } = this.#ports;
    const excluded = [self, ...newNodes].map(keyOf);
    const others = gids
      .flatMap((gid) => Object.entries(this.#groups.get(gid)))
      .filter(([, other]) => !excluded.includes(keyOf(other)));
    const sources = Object.fromEntries(random.shuffle(others).slice(0, PULL_PEERS_MAX));
    const args = [gids, this.#updatesOf(gids).map(summarizeUpdate), 'quick'];
    const target = { service: INTERNAL_RPC.service, method: 'newer' };
    callEach(
      this.#process,
      { group: sources, target, args, timeoutMs: PULL_TIMEOUT_MS },
      (_, answers) => {
        const large = Object.entries(sources).flatMap(([sid, node]) => {
          const answer = propertiesOf(answers)[sid];
          this.#storeAll(answer);
          return answer === true ? [node] : [];
        });
        this.#pullInBatches(gids, large, done);
      },
    );
  }

  #pullInBatches(gids: readonly string[], sources: readonly NodeInfo[], done: () => void): void {
    const [node, ...others] = sources;
    if (node === undefined) return done();
    this.#call(
      node,
      'newer',
      [gids, this.#updatesOf(gids).map(summarizeUpdate), 'first'],
      (_, answer) => this.#pullInBatches(gids, this.#storeAll(answer) ? sources : others, done),
    );
  }

  /** Stores the updates in a response, and returns whether any were new. Ignores a malformed response. */
  #storeAll(answer: unknown): boolean {
    let isNews = false;
    tryOrReply(ignoreResponse, () => {
      for (const update of Array.isArray(answer) ? asUpdates(answer) : []) {
        isNews ||= !this.#isKnown(update);
        this.#store(update);
      }
    });
    return isNews;
  }

  /**
   * Offers this node's updates to a member whose join was reported late. The delay means that this node was unreachable
   * while the member was bootstrapped, so it may hold updates that no other node has. We skip updates authored by the
   * node that added the member, and we wait first because more updates may still be in flight to this node.
   */
  #offerSoon({ name: gid, sid, by }: UpdateStamp): void {
    this.#process.setTimer(`offer:${gid} ${sid}`, OFFER_DELAY_MS, () => {
      const node = this.#groups.has(gid) ? this.#groups.get(gid)[sid] : undefined;
      const updates = this.#updatesOf([gid]).filter((update) => update.by !== by);
      if (node !== undefined) this.#push(node, updates, ignoreResponse);
    });
  }

  /** Returns the logged updates that change the same service or group and have a later timestamp, oldest first. */
  #newerThan({ service }: CallTarget, { name, at }: UpdateStamp): readonly GroupUpdate[] {
    return [...this.#updates.values()]
      .filter((other) => other.service === service && other.name === name && other.at > at)
      .toSorted((a, b) => a.at - b.at);
  }

  #updatesOf(gids: readonly unknown[]): readonly GroupUpdate[] {
    return [...this.#updates.values()].filter(
      (update) => gids.includes(update.gid) && !this.#isRevoked(update),
    );
  }

  /** Sends summaries of the given updates to a node, and then sends the updates that the node is missing. */
  #push(
    node: NodeInfo,
    updates: readonly GroupUpdate[],
    done: Reply,
    attempts = SYNC_ATTEMPTS_MAX,
  ): void {
    if (updates.length === 0) return done(null);
    this.#call(node, 'compare', [updates.map(summarizeUpdate)], (error, answer) => {
      // The node is probably busy, so retry. If it has crashed, it will be synced when it comes back.
      if (errorCode(error) === 'ERR_TIMEOUT' && attempts > 1) {
        return this.#push(node, updates, done, attempts - 1);
      }
      const wanted = new Set(Array.isArray(answer) ? answer : []);
      const missing = updates.filter((update) => wanted.has(subjectOf(update)));
      if (missing.length === 0) return done(error);
      const lost = missing.flatMap(({ name }) => Object.values(this.#groups.lostMembers(name)));
      // Unpacking an update can throw, because its arguments may come from a peer and haven't been validated yet.
      tryOrReply(done, () => {
        const batches = inBatches(missing.map((update) => this.#withCurrentMembers(update)));
        this.#hand(node, batches, lost, done);
      });
    });
  }

  /** @param lost The members that `node` should mark as lost after it receives their groups. */
  #hand(
    node: NodeInfo,
    [batch, ...rest]: ReturnType<typeof inBatches>,
    lost: readonly NodeInfo[],
    done: Reply,
  ): void {
    this.#call(node, 'hand', [batch, rest.length === 0 ? lost : []], (error, answer) => {
      // Keep going after a timeout, because a busy node will still get the batches, in order.
      const isOver = rest.length === 0 || (isFailure(error) && errorCode(error) !== 'ERR_TIMEOUT');
      if (isOver) done(error, answer);
      else this.#hand(node, rest, lost, done);
    });
  }

  #call(node: NodeInfo, method: string, args: readonly unknown[], reply: Reply): void {
    const target = { service: INTERNAL_RPC.service, method };
    const call = { node, target, args, timeoutMs: SYNC_TIMEOUT_MS };
    tryOrReply(reply, () => this.#process.call(call, reply));
  }

  /**
   * Returns the updates that this node is responsible for sending to `node`: updates that this node authored, updates
   * whose authors are gone, and all updates for groups in which this node is a backup sender.
   */
  #updatesToPush(node: NodeInfo): readonly GroupUpdate[] {
    const ports = this.#ports;
    const living = new Set<string>(Object.values(this.#groups.get(ALL)).map(ports.peerIdOf));
    living.delete(ports.peerIdOf(ports.self));
    const gids = this.#gidsOf(node);
    const backedUp = gids.filter((gid) => this.#isBackupSender(gid, node));
    return this.#updatesOf(gids).filter(({ gid, by }) => !living.has(by) || backedUp.includes(gid));
  }

  /** Returns the groups in which the node is a current or lost member. */
  #gidsOf(node: NodeInfo): readonly string[] {
    const { keyOf } = this.#ports;
    const key = keyOf(node);
    return this.#groups.names.filter((gid) =>
      [this.#groups.get(gid), this.#groups.lostMembers(gid)]
        .flatMap((group) => Object.values(group))
        .some((other) => keyOf(other) === key),
    );
  }

  /** Whether this node is a backup sender. The members with the lowest keys cover for undetected author crashes. */
  #isBackupSender(gid: string, node: NodeInfo): boolean {
    const { keyOf, self } = this.#ports;
    const others = Object.values(this.#groups.get(gid)).map(keyOf);
    const [ownKey, key] = [keyOf(self), keyOf(node)];
    return others.filter((other) => other !== key && other < ownKey).length < BACKUP_SENDERS;
  }

  /** Whether the update adds a member that this node has since removed locally. */
  #isRevoked({ service, method, name, sid }: GroupUpdate): boolean {
    if (service !== 'groups' || method !== 'add' || !this.#groups.has(name)) return false;
    return !this.#groups.includes(name, sid);
  }

  /** For `groups.put`, replaces the member list with this node's current view, including lost members. */
  #withCurrentMembers(update: GroupUpdate): GroupUpdate {
    const { service, method, name, args } = update;
    if (service !== 'groups' || method !== 'put' || !this.#groups.has(name)) return update;
    const [config] = this.#process.serializer.unpackArguments(args);
    const nodes = { ...this.#groups.lostMembers(name), ...this.#groups.get(name) };
    return { ...update, args: this.#process.serializer.pack([config, nodes]) };
  }

  /** Whether this node has the update, or a newer one with the same subject. */
  #isKnown(summary: UpdateSummary): boolean {
    const known = [summary, { ...summary, sid: '' }].map((each) =>
      this.#updates.get(subjectOf(each)),
    );
    return known.some((update) => (update?.at ?? -1) >= summary.at);
  }

  /** Applies an update that this node requested from a peer, unless the update has already arrived some other way. */
  #applyMissed(update: GroupUpdate): void {
    if (this.#isKnown(update)) return;
    const isFirst = !this.#updates.has(subjectOf(update));
    if (update.at === 0 && this.#groups.has(update.name)) return this.#store(update);
    // If we never saw the matching `put`, log the removal without applying it. Otherwise, we could remove a built-in
    // service with the same name.
    if (update.sid === '' && update.method !== 'put' && isFirst) return this.#store(update);
    this.#apply(update);
    this.#recordApplied(update);
  }

  /** Runs an update's method locally. Errors are ignored, because later calls to a missing service will fail anyway. */
  #apply({ service, method, args }: GroupUpdate): void {
    tryOrReply(ignoreResponse, () => {
      this.#process.runLocally(
        { service, method },
        this.#process.serializer.unpackArguments(args),
        ignoreResponse,
      );
    });
  }

  #store(update: GroupUpdate): void {
    this.#newestTimestamp = Math.max(this.#newestTimestamp, update.at);
    if (this.#isKnown(update)) return;
    const subject = subjectOf(update);
    // Delete the old entry first, so that the map stays in arrival order.
    this.#forget(subject);
    this.#updates.set(subject, update);
    if (isRemoval(update)) this.#removals.add(subject);
    const [oldest] = this.#removals;
    if (this.#removals.size > REMOVALS_MAX && oldest !== undefined) this.#forget(oldest);
    if (update.sid !== '') return;
    const { gid, service, name, at } = update;
    for (const [key, other] of this.#updates) {
      const isSame = other.name === name && other.service === service && other.gid === gid;
      if (isSame && other.at < at) this.#forget(key);
    }
  }

  #forget(subject: string): void {
    this.#updates.delete(subject);
    this.#removals.delete(subject);
  }

  #createUpdate(
    gid: string,
    target: CallTarget,
    args: readonly unknown[],
    at: number,
  ): GroupUpdate {
    const { service, method } = target;
    const [first, second] = args;
    const subject = service === 'routes' && method === 'put' ? second : first;
    const name = typeof subject === 'string' ? subject : String(propertiesOf(subject)['gid']);
    const isAboutMember = service === 'groups' && (method === 'add' || method === 'rem');
    const sid = typeof second === 'string' ? second : this.#sidOf(second);
    const packed = this.#process.serializer.pack(args);
    const by = this.#ports.peerIdOf(this.#ports.self);
    return { gid, by, at, service, method, name, sid: isAboutMember ? sid : '', args: packed };
  }

  #sidOf(node: unknown): string {
    const { ip, port } = propertiesOf(node);
    if (typeof ip !== 'string' || typeof port !== 'number') return '?';
    return this.#groups.sidOf({ ip, port });
  }
}

function ignoreResponse(): void {}
