/**
 * The failure detector. In each period it pings one member. If no answer comes within `directMs`, helpers ping
 * it too. Without an answer by the end of the period the member is accused (SWIM, section 3.1). Members whose
 * connection was closed are checked at once, with one ping and no helpers.
 */
import type { NodeId } from '../../core/ids.ts';
import type { MembershipView } from './view.ts';
import { Relays } from './relays.ts';
import type { MessageComposer } from './message-composer.ts';
import type { MembershipContext } from './context.ts';

/** Fires at the end of a protocol period. */
export const PERIOD_TIMER = 'period';
/** Fires when the target has not answered the direct ping in time. */
export const DIRECT_TIMER = 'direct';
/** The timer of a check is `check:` and the member's id. */
export const CHECK_TIMER = 'check:';

interface ProberParts extends MembershipContext {
  readonly view: MembershipView;
  readonly composer: MessageComposer;
}

export class Prober {
  readonly #parts: ProberParts;
  readonly #relays: Relays;
  #probe: Probe | undefined;
  /** Members that are checked outside the regular order. */
  readonly #checks = new Map<NodeId, Probe>();
  #sequence = 0;

  constructor(parts: ProberParts) {
    this.#parts = parts;
    this.#relays = new Relays(parts);
  }

  /**
   * Begins to probe, unless it already does. The first probe comes after a period, as joining members are busy,
   * and at a random time, so that nodes do not all probe at once.
   */
  ensureTimer(): void {
    const { effects, settings, random } = this.#parts;
    if (!effects.isSet(PERIOD_TIMER)) {
      effects.setTimer(PERIOD_TIMER, settings.probeMs + random.uniform(0, settings.probeMs));
    }
  }

  stop(): void {
    const { effects } = this.#parts;
    this.#probe = undefined;
    effects.clearTimer(PERIOD_TIMER);
    effects.clearTimer(DIRECT_TIMER);
    for (const id of this.#checks.keys()) effects.clearTimer(CHECK_TIMER + id);
    this.#checks.clear();
  }

  /** Ends a period and begins the next one, unless there is no member to probe. */
  onPeriodEnd(lateMs: number): void {
    const { effects, settings, members, probeOrder, health, view } = this.#parts;
    const [late, probe] = [health.recordLateness(lateMs), this.#probe];
    if (probe !== undefined && !probe.answered && members.living.has(probe.target)) {
      if (late && !probe.prolonged) {
        // This node itself was late: the answer may be queued behind the timer.
        probe.prolonged = true;
        effects.setTimer(PERIOD_TIMER, settings.directMs);
        return;
      }
      health.add(probe.healthPenalty);
      // A helper that does not answer may be dead as well.
      for (const id of probe.silentHelpers) if (members.isAlive(id)) probeOrder.probeNext(id);
      view.accuse(probe.target);
    }
    this.#probe = undefined;
    effects.clearTimer(DIRECT_TIMER);
    const target = probeOrder.next();
    if (target === undefined) return;
    this.#probe = this.ping(target);
    const timeoutFactor = members.contacts.has(target) ? 1 : settings.firstContactFactor;
    effects.setTimer(DIRECT_TIMER, health.scale(timeoutFactor * settings.directMs));
    effects.setTimer(PERIOD_TIMER, health.scale(timeoutFactor * settings.probeMs));
  }

  /** Pings a target that has not answered in time again, directly and through helpers (`ping-req`). */
  probeIndirectly(): void {
    const { settings, members, composer, random } = this.#parts;
    const probe = this.#probe;
    if (probe === undefined || probe.answered) return;
    const { target, sequence } = probe;
    // Suspects are not asked to help; memberlist also asks only live members (`probeNode` in its state.go).
    const helpers = members
      .sample(settings.helpers, random, target)
      .filter((id) => members.isAlive(id));
    probe.helpers = new Set(helpers);
    for (const helper of helpers) composer.send(helper, { kind: 'ping-req', sequence, target });
    composer.send(target, { kind: 'ping', sequence, checksum: members.checksum });
  }

  /** Checks a member at once, because there is a reason to doubt that it is alive. */
  check(id: NodeId): void {
    const { effects, settings, members, health } = this.#parts;
    if (!members.living.has(id) || this.#checks.has(id)) return;
    this.#checks.set(id, this.ping(id));
    effects.setTimer(CHECK_TIMER + id, health.scale(settings.directMs));
  }

  /** Accuses a member that has not answered a check, unless this node itself was late. */
  onCheckTimeout(id: NodeId, lateMs: number): void {
    const { effects, settings, health, view } = this.#parts;
    const probe = this.#checks.get(id);
    if (probe === undefined) return;
    if (health.recordLateness(lateMs) && !probe.prolonged) {
      probe.prolonged = true;
      effects.setTimer(CHECK_TIMER + id, settings.directMs);
      return;
    }
    this.#checks.delete(id);
    view.accuse(id);
  }

  receivePong(from: NodeId, sequence: number): void {
    const { effects, health } = this.#parts;
    this.#relays.receivePong(from, sequence);
    if (this.#checks.get(from)?.sequence === sequence) {
      this.#checks.delete(from);
      effects.clearTimer(CHECK_TIMER + from);
    }
    if (this.#probe?.sequence === sequence && this.#probe.recordPong(from)) {
      health.add(-1);
      effects.clearTimer(DIRECT_TIMER);
    }
  }

  receiveNack(from: NodeId, sequence: number): void {
    if (this.#probe?.sequence === sequence) this.#probe.recordNack(from);
  }

  /** Probes a member on behalf of another node. */
  receivePingRequest(
    requester: NodeId,
    request: { readonly target: NodeId; readonly sequence: number },
  ): void {
    this.#sequence += 1;
    this.#relays.begin({ requester, ...request }, this.#sequence);
  }

  onRelayTimeout(sequence: number): void {
    this.#relays.onTimeout(sequence);
  }

  /** Sends a ping without setting a timeout. An answer shows that the member is alive. */
  ping(target: NodeId): Probe {
    const { members, composer } = this.#parts;
    this.#sequence += 1;
    const sequence = this.#sequence;
    composer.send(target, { kind: 'ping', sequence, checksum: members.checksum });
    return new Probe(target, sequence);
  }
}

/** One probe: a ping to a member, and the answers so far. */
class Probe {
  readonly target: NodeId;
  /** The number in the ping, in the requests to helpers, and in their answers. */
  readonly sequence: number;
  answered = false;
  /** Whether the probe was prolonged once because this node itself was late. */
  prolonged = false;
  /** The members that were asked to probe the target as well. */
  helpers: ReadonlySet<NodeId> = new Set();
  readonly #nacks = new Set<NodeId>();

  constructor(target: NodeId, sequence: number) {
    this.target = target;
    this.sequence = sequence;
  }

  /**
   * Records a pong from the target, or one relayed by a helper.
   * @returns whether that ends the probe.
   */
  recordPong(from: NodeId): boolean {
    if (this.answered || (from !== this.target && !this.helpers.has(from))) return false;
    this.answered = true;
    return true;
  }

  recordNack(from: NodeId): void {
    if (this.helpers.has(from)) this.#nacks.add(from);
  }

  /** The helpers that have not answered. */
  get silentHelpers(): readonly NodeId[] {
    return [...this.helpers].filter((id) => !this.#nacks.has(id));
  }

  /**
   * How much a failed probe counts against this node instead of the target: one point when there were no
   * helpers, and one per helper when none of them answered. A single answer shows that this node is healthy, and
   * that the silent helpers may be dead too. (Lifeguard, section IV.A, always counts silent helpers. When half
   * of all members hang at once, that slows the others down when they are needed most.)
   */
  get healthPenalty(): number {
    if (this.helpers.size === 0) return 1;
    return this.#nacks.size === 0 ? this.helpers.size : 0;
  }
}
