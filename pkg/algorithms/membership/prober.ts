/**
 * The failure detector. It pings one member per protocol period. If there is no response within `directMs`, the
 * detector pings it again and asks helpers to ping it too. If there is still no response by the end of the period, the
 * detector suspects the member (SWIM, section 3.1). When a member's connection closes, the member is checked
 * immediately with one ping and no helpers.
 */
import type { NodeId } from '../../core/ids.ts';
import type { MembershipView } from './view.ts';
import { Relays } from './relays.ts';
import type { MessageComposer } from './message-composer.ts';
import type { MembershipContext } from './context.ts';

/** Fires at the end of a protocol period. */
export const PERIOD_TIMER = 'period';
/** Fires if the target doesn't respond to the direct ping in time. */
export const DIRECT_TIMER = 'direct';
/** The name prefix for the timers that `check` sets. The member's ID follows the prefix. */
export const CHECK_TIMER = 'check:';

interface ProberParts extends MembershipContext {
  readonly view: MembershipView;
  readonly composer: MessageComposer;
}

export class Prober {
  readonly #parts: ProberParts;
  readonly #relays: Relays;
  #probe: Probe | undefined;
  /** The pending probes that `check` started, outside the regular probe order. */
  readonly #checks = new Map<NodeId, Probe>();
  #sequence = 0;
  /** The number of regular probes that this node has started. */
  probes = 0;

  constructor(parts: ProberParts) {
    this.#parts = parts;
    this.#relays = new Relays(parts);
  }

  /**
   * Starts probing if it hasn't already started. The first probe is delayed by one period because members are busy
   * while joining, plus a random offset so that nodes don't all probe at the same time.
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

  /** Ends the current period and starts the next one, unless there is no member to probe. */
  onPeriodEnd(lateMs: number): void {
    const { effects, settings, members, probeOrder, health, view } = this.#parts;
    const [late, probe] = [health.recordLateness(lateMs), this.#probe];
    if (probe !== undefined && !probe.answered && members.living.has(probe.target)) {
      if (late && !probe.prolonged) {
        // The timer fired late, so the response may have arrived but not been processed yet. Extend the probe once.
        probe.prolonged = true;
        effects.setTimer(PERIOD_TIMER, settings.directMs);
        return;
      }
      health.add(probe.healthPenalty);
      // A helper that didn't respond might have failed too, so probe it next.
      for (const id of probe.silentHelpers) if (members.isAlive(id)) probeOrder.probeNext(id);
      view.accuse(probe.target);
    }
    this.#probe = undefined;
    effects.clearTimer(DIRECT_TIMER);
    const target = probeOrder.next();
    if (target === undefined) return;
    this.#probe = this.ping(target);
    this.probes += 1;
    const timeoutFactor = members.contacts.has(target) ? 1 : settings.firstContactFactor;
    effects.setTimer(DIRECT_TIMER, health.scale(timeoutFactor * settings.directMs));
    effects.setTimer(PERIOD_TIMER, health.scale(timeoutFactor * settings.probeMs));
  }

  /** Retries a probe that timed out, both directly and through helpers (`ping-req`). */
  probeIndirectly(): void {
    const { settings, members, composer, random } = this.#parts;
    const probe = this.#probe;
    if (probe === undefined || probe.answered) return;
    const { target, sequence } = probe;
    // Don't use suspects as helpers. HashiCorp's memberlist also uses only live members (`probeNode` in state.go).
    const helpers = members
      .sample(settings.helpers, random, target)
      .filter((id) => members.isAlive(id));
    probe.helpers = new Set(helpers);
    for (const helper of helpers) composer.send(helper, { kind: 'ping-req', sequence, target });
    composer.send(target, { kind: 'ping', sequence, checksum: members.checksum });
  }

  /** Pings a member immediately, because there is reason to think that it has failed. */
  check(id: NodeId): void {
    const { effects, settings, members, health } = this.#parts;
    if (!members.living.has(id) || this.#checks.has(id)) return;
    this.#checks.set(id, this.ping(id));
    effects.setTimer(CHECK_TIMER + id, health.scale(settings.directMs));
  }

  /** Suspects a member that didn't respond to `check`. If the timer fired late, extends the timeout once instead. */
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

  /** Sends a ping without setting a timeout. A response shows that the member is alive. */
  ping(target: NodeId): Probe {
    const { members, composer } = this.#parts;
    this.#sequence += 1;
    const sequence = this.#sequence;
    composer.send(target, { kind: 'ping', sequence, checksum: members.checksum });
    return new Probe(target, sequence);
  }
}

/** Tracks a single probe and the responses received so far. */
class Probe {
  readonly target: NodeId;
  /** The sequence number used in the ping, the `ping-req` messages, and their responses. */
  readonly sequence: number;
  answered = false;
  /** Whether the probe's deadline has already been extended because this node was running late. */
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
   * @returns whether the pong ends the probe.
   */
  recordPong(from: NodeId): boolean {
    if (this.answered || (from !== this.target && !this.helpers.has(from))) return false;
    this.answered = true;
    return true;
  }

  recordNack(from: NodeId): void {
    if (this.helpers.has(from)) this.#nacks.add(from);
  }

  /** The helpers that haven't responded. */
  get silentHelpers(): readonly NodeId[] {
    return [...this.helpers].filter((id) => !this.#nacks.has(id));
  }

  /**
   * The local health penalty for a failed probe. It's one point if there were no helpers, or one point per helper if
   * none of them responded. Even one response shows that this node is healthy, and suggests that the other helpers have
   * failed too. Lifeguard (section IV.A) adds a point for every unresponsive helper. We don't, because if half of the
   * members hang at once, that rule slows failure detection on the healthy members.
   */
  get healthPenalty(): number {
    if (this.helpers.size === 0) return 1;
    return this.#nacks.size === 0 ? this.helpers.size : 0;
  }
}
