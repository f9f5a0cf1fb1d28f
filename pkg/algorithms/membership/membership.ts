/**
 * Group membership: SWIM (A. Das, I. Gupta, A. Motivala 2002, "SWIM: Scalable Weakly-consistent Infection-style
 * Process Group Membership Protocol") with Lifeguard (A. Dadgar, J. Phillips, J. Currey 2018), as one process
 * made of small parts. Peers are trusted: it is not Byzantine fault tolerant. Views of different nodes are
 * eventually consistent.
 *
 * Closed connections alone would not do: a process that hangs, or a machine that is cut off, keeps them open.
 * Heartbeats from all to all would cost n^2 messages for the same news.
 *
 * The parts: `Prober` detects failures, `MembershipView` applies claims and times out suspicions, `NewsQueue`
 * and `MessageComposer` piggyback the changes on messages, `SuspectProber` gives suspects a chance to refute,
 * `ViewSync` is anti-entropy, and `LocalHealth` stretches the timeouts of a slow node.
 *
 * Commands:
 * - `join {members: [{id, info, near}]}`: these members exist, and are connected if `near`. The node asks them
 *   for further members.
 * - `hint {id}`: the connection to this member was closed. The member is pinged, and accused at once if silent.
 * - `lag {ms}`: this process was late by that long.
 * - `leave {}`: this node leaves, and notifies the others. A later `join` brings it back.
 * - `forget {id}`: this id is only a second name of another member.
 *
 * | fact      | fields                               | meaning                                                       |
 * | --------- | ------------------------------------ | ------------------------------------------------------------- |
 * | `member`  | `id`, `state`, `incarnation`, `info` | this node's view of another member has changed                |
 * | `refuted` | `incarnation`                        | this node has refuted a claim about itself, with this number  |
 * | `health`  | `score`                              | the health score of this node has changed                     |
 *
 * `state` is `alive`, `suspect`, `dead` or `left`. Incarnation 0 stands for a member that has not sent a message
 * yet. A fact `member` also reports that a live member has a new incarnation, and perhaps new information with
 * it. There is no fact when a dead member is forgotten.
 *
 * Timers: none while no other member is known. Messages in the steady state: a ping and a pong per node and
 * period, in each direction. Memory: proportional to the number of members, at most `MEMBERS_MAX`.
 */
import { LabError } from '../../core/errors.ts';
import type { Millis, NodeId } from '../../core/ids.ts';
import type { Json, JsonObject } from '../../core/json.ts';
import type { Effect, Event, Process } from '../../core/process.ts';
import type { Random } from '../../core/random.ts';
import { asArray, asNodeId, asNumber, asRecord } from '../../wire/schema.ts';
import { MembershipView, PUSH_TIMER, SUSPICION_TIMER } from './view.ts';
import { MembershipEffects } from './effects.ts';
import { ViewSync, SWEEP_TIMER } from './view-sync.ts';
import { INQUIRY_TIMER, SuspectProber } from './suspect-prober.ts';
import { ProbeOrder } from './probe-order.ts';
import { LocalHealth } from './local-health.ts';
import { MEMBERS_MAX, MemberTable } from './members.ts';
import { asInfo, type MembershipMessage } from './message.ts';
import { NewsQueue } from './news-queue.ts';
import { CHECK_TIMER, DIRECT_TIMER, PERIOD_TIMER, Prober } from './prober.ts';
import { NACK_TIMER } from './relays.ts';
import { MEMBERSHIP_DEFAULTS, type MembershipSettings } from './settings.ts';
import type { Suspicion } from './suspicion.ts';
import { MessageComposer } from './message-composer.ts';

export const JOIN = 'join';
export const HINT = 'hint';
export const LAG = 'lag';
export const LEAVE = 'leave';
export const FORGET = 'forget';

interface MembershipOptions {
  readonly self: NodeId;
  /** What others need to reach this node. Opaque, and small (`asInfo`). */
  readonly info: JsonObject;
  /**
   * The incarnation of this process, from 1 to `INCARNATION_MAX`. The caller makes it higher than those of
   * earlier processes of this name: wall time in ms over TCP, virtual time + 1 in the simulator. If it is not
   * higher, the node learns that from the first member that remembers the earlier process, and raises its own.
   */
  readonly incarnation: number;
  /** The random stream of this node. */
  readonly random: Random;
  /** Absent: `MEMBERSHIP_DEFAULTS`. */
  readonly settings?: MembershipSettings;
}

/** Another member that is alive. */
interface LivingMember {
  readonly id: NodeId;
  readonly info: JsonObject;
}

/** A leaving node notifies at most this many members directly. The others receive it as news. */
const LEAVE_NOTICES_MAX = 64;

export class Membership implements Process<MembershipMessage> {
  readonly #effects = new MembershipEffects();
  readonly #members: MemberTable;
  readonly #news = new NewsQueue();
  readonly #suspicions = new Map<NodeId, Suspicion>();
  readonly #health: LocalHealth;
  readonly #composer: MessageComposer;
  readonly #view: MembershipView;
  readonly #prober: Prober;
  readonly #viewSync: ViewSync;
  readonly #suspectProber: SuspectProber;
  readonly #random: Random;

  constructor(options: MembershipOptions) {
    const { self, info, incarnation, random, settings = MEMBERSHIP_DEFAULTS } = options;
    const [effects, news, suspicions] = [this.#effects, this.#news, this.#suspicions];
    this.#random = random.fork('membership');
    const members = new MemberTable(self, { state: 'alive', incarnation, info, since: 0 });
    const probeOrder = new ProbeOrder(self, members.living, random.fork('lap'));
    const health = new LocalHealth(effects, settings);
    const shared = { effects, settings, members, news, suspicions, probeOrder, health };
    const composer = new MessageComposer({ ...shared, random: random.fork('sync') });
    const view = new MembershipView({ ...shared, composer, random: random.fork('push') });
    const prober = new Prober({ ...shared, composer, view, random: random.fork('helpers') });
    const parts = { ...shared, composer, prober };
    this.#viewSync = new ViewSync({ ...parts, random: random.fork('exchange') });
    this.#suspectProber = new SuspectProber({ ...parts, random: random.fork('inquiry') });
    this.#members = members;
    this.#health = health;
    this.#composer = composer;
    this.#view = view;
    this.#prober = prober;
  }

  /** The other members that this node believes alive, including suspects, in no particular order. */
  get members(): readonly LivingMember[] {
    return [...this.#members.living].map((id) => ({ id, info: this.#members.get(id)?.info ?? {} }));
  }

  step(event: Event<MembershipMessage>, now: Millis): readonly Effect<MembershipMessage>[] {
    this.#effects.begin(now);
    switch (event.kind) {
      case 'start':
        break;
      case 'message':
        this.#receive(event.from, event.body);
        break;
      case 'timer':
        this.#onTimer(event.timer);
        break;
      case 'command':
        this.#handleCommand(event.name, event.args);
        break;
    }
    if (this.#members.own.state === 'alive') {
      if (this.#members.living.size > 0) this.#prober.ensureTimer();
      this.#viewSync.ensureTimer();
      this.#suspectProber.ensureTimer();
    }
    return this.#effects.take();
  }

  /** A summary for people: counts, health, suspicions, refutations, and the checksum of live members. */
  view(): JsonObject {
    const { own, living, gone, checksum } = this.#members;
    return {
      state: own.state,
      incarnation: own.incarnation,
      living: living.size,
      gone: gone.size,
      suspects: [...this.#suspicions.keys()],
      health: this.#health.score,
      refutations: this.#view.refutations,
      syncs: this.#viewSync.syncs,
      news: this.#news.size,
      checksum,
    };
  }

  #receive(from: NodeId, body: MembershipMessage): void {
    if (from === this.#members.self) return;
    if (this.#members.own.state === 'left') {
      if (body.kind === 'ping')
        this.#composer.send(from, { kind: 'pong', sequence: body.sequence });
      return;
    }
    const isNew = this.#members.get(from) === undefined;
    const corrections: NodeId[] = [];
    for (const update of [{ id: from, ...body.me, ageMs: 0, by: [] }, ...body.updates]) {
      if (this.#view.applyUpdate(update)) corrections.push(update.id);
    }
    if (this.#members.living.has(from)) this.#view.markContact(from, isNew);
    // A restarted process with a lower incarnation has to rise above that of the earlier process.
    const known = this.#members.get(from);
    if (known !== undefined && known.incarnation > body.me.incarnation) corrections.push(from);
    switch (body.kind) {
      case 'ping':
        this.#composer.send(from, { kind: 'pong', sequence: body.sequence }, corrections);
        this.#viewSync.compareChecksum(from, body.checksum);
        return;
      case 'sync':
        this.#composer.sendView(from, 'sync-reply');
        return;
      case 'ping-req':
        this.#prober.receivePingRequest(from, body);
        break;
      case 'pong':
        this.#prober.receivePong(from, body.sequence);
        break;
      case 'nack':
        this.#prober.receiveNack(from, body.sequence);
        break;
      case 'news':
      case 'sync-reply':
        break;
    }
    if (corrections.length > 0) this.#composer.send(from, { kind: 'news' }, corrections);
  }

  #onTimer(timer: string): void {
    const lateMs = this.#effects.onTimer(timer);
    if (lateMs === undefined) return;
    const argument = timer.slice(timer.indexOf(':') + 1);
    if (timer === PERIOD_TIMER) this.#prober.onPeriodEnd(lateMs);
    else if (timer === DIRECT_TIMER) this.#prober.probeIndirectly();
    else if (timer === PUSH_TIMER) this.#view.push();
    else if (timer === SWEEP_TIMER) this.#viewSync.sweep();
    else if (timer === INQUIRY_TIMER) this.#suspectProber.probeSuspects();
    else if (timer.startsWith(NACK_TIMER)) this.#prober.onRelayTimeout(Number(argument));
    else if (timer.startsWith(CHECK_TIMER))
      this.#prober.onCheckTimeout(asNodeId(argument, timer), lateMs);
    else if (timer.startsWith(SUSPICION_TIMER))
      this.#view.onSuspicionTimeout(asNodeId(argument, timer), lateMs);
  }

  /** @throws {LabError} `ERR_BAD_SHAPE`, `ERR_NO_COMMAND`: commands come from the program itself. */
  #handleCommand(name: string, args: Json): void {
    const fields = asRecord(args, name);
    switch (name) {
      case JOIN:
        this.#join(asArray(fields['members'], 'members', MEMBERS_MAX));
        break;
      case HINT:
        this.#prober.check(asNodeId(fields['id'], 'id'));
        break;
      case LAG:
        this.#health.recordLateness(asNumber(fields['ms'], 'ms'));
        break;
      case LEAVE:
        this.#leave();
        break;
      case FORGET:
        this.#view.forget(asNodeId(fields['id'], 'id'));
        break;
      default:
        throw new LabError('ERR_NO_COMMAND', `membership has no command ${name}`);
    }
  }

  #join(given: readonly unknown[]): void {
    const { own, self } = this.#members;
    if (own.state === 'left') {
      this.#members.put(self, { ...own, state: 'alive', incarnation: own.incarnation + 1 });
    }
    const [connected, unconnected]: [NodeId[], NodeId[]] = [[], []];
    for (const member of given) {
      const fields = asRecord(member, 'member');
      const id = asNodeId(fields['id'], 'member.id');
      const info = asInfo(fields['info'], 'member.info');
      if (id === self) continue;
      (fields['near'] === true ? connected : unconnected).push(id);
      this.#view.applyUpdate({ id, state: 'alive', incarnation: 0, info, ageMs: 0, by: [] });
    }
    this.#viewSync.join(connected, unconnected);
    this.#view.introduce(connected);
  }

  #leave(): void {
    const { own, self } = this.#members;
    if (own.state === 'left') return;
    this.#members.put(self, { ...own, state: 'left' });
    for (const id of this.#members.sample(LEAVE_NOTICES_MAX, this.#random)) {
      this.#composer.send(id, { kind: 'news' });
    }
    this.#prober.stop();
    this.#viewSync.stop();
    this.#suspectProber.stop();
  }
}
