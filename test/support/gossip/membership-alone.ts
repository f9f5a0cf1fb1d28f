/** Drives a single membership process one event at a time. */
import { millis, type NodeId } from '../../../pkg/core/ids.ts';
import type { Json } from '../../../pkg/core/json.ts';
import type { Effect, Event } from '../../../pkg/core/process.ts';
import { Random } from '../../../pkg/core/random.ts';
import { Membership } from '../../../pkg/algorithms/membership/membership.ts';
import type {
  MembershipMessage,
  MessageHeader,
  MemberStatus,
  MemberUpdate,
} from '../../../pkg/algorithms/membership/message.ts';
import {
  MEMBERSHIP_DEFAULTS,
  type MembershipSettings,
} from '../../../pkg/algorithms/membership/settings.ts';
import { idOf } from './membership.ts';

/** The default status that other nodes report for themselves. */
export const PEER_STATUS: MemberStatus = { state: 'alive', incarnation: 7, info: { port: 2 } };

/** Runs node `n1` at incarnation 5, and exposes its messages, events, and timers. */
export class MembershipDriver {
  readonly process: Membership;
  readonly #due = new Map<string, number>();
  now = 0;
  effects: readonly Effect<MembershipMessage>[] = [];

  constructor(settings: Partial<MembershipSettings> = {}) {
    this.process = new Membership({
      self: idOf(1),
      info: { port: 1 },
      incarnation: 5,
      random: Random.fromSeed(1),
      settings: { ...MEMBERSHIP_DEFAULTS, ...settings },
    });
  }

  step(event: Event<MembershipMessage>): this {
    this.effects = this.process.step(event, millis(this.now));
    for (const effect of this.effects) {
      if (effect.kind === 'setTimer') this.#due.set(effect.timer, this.now + effect.afterMs);
    }
    return this;
  }

  command(name: string, args: Json): this {
    return this.step({ kind: 'command', name, args });
  }

  knows(...ids: readonly NodeId[]): this {
    return this.command('join', { members: ids.map((id) => ({ id, info: { of: id } })) });
  }

  hears(
    from: NodeId,
    purpose: MessageHeader,
    updates: readonly MemberUpdate[] = [],
    me = PEER_STATUS,
  ): this {
    return this.step({ kind: 'message', from, body: { ...purpose, me, updates } });
  }

  /** Fires a timer at its deadline, or `lateMs` after it. */
  fires(timer: string, lateMs = 0): this {
    this.now = this.#due.get(timer)! + lateMs;
    return this.step({ kind: 'timer', timer });
  }

  /** The messages sent in the last step, formatted like `ping n2 [n3 dead@4]`. */
  get sent(): readonly string[] {
    return this.effects.flatMap((effect) => {
      if (effect.kind !== 'send') return [];
      const { kind, updates } = effect.body;
      const about = updates.map(({ id, state, incarnation }) => `${id} ${state}@${incarnation}`);
      return [`${kind} ${effect.to} [${about.join(', ')}]`];
    });
  }

  get bodies(): readonly MembershipMessage[] {
    return this.effects.flatMap((effect) => (effect.kind === 'send' ? [effect.body] : []));
  }

  /** The events emitted in the last step, formatted like `n2 alive@7` or `health 1`. */
  get facts(): readonly string[] {
    return this.effects.flatMap((effect) => {
      if (effect.kind !== 'emit') return [];
      const { kind, id, state, incarnation, score } = effect.fact as Record<
        string,
        string | number
      >;
      if (kind === 'member') return [`${id} ${state}@${incarnation}`];
      return [`${kind} ${incarnation ?? score}`];
    });
  }

  get timers(): readonly string[] {
    return this.effects.flatMap((effect) =>
      effect.kind === 'setTimer' ? [`${effect.timer} ${Math.round(effect.afterMs)}`] : [],
    );
  }

  /** Starts a probe and returns the member that it targets. */
  probes(): NodeId {
    this.fires('period');
    const ping = this.effects.find(({ kind }) => kind === 'send');
    if (ping?.kind !== 'send') throw new Error('it probes nobody');
    return ping.to;
  }
}

/** Builds a claim about node `id` from a string such as `suspect@5`. */
export const memberClaimAbout = (
  id: NodeId,
  words: string,
  by: readonly NodeId[] = [],
): MemberUpdate => {
  const [state, incarnation] = words.split('@');
  const info = { of: id };
  return {
    id,
    state: state as MemberUpdate['state'],
    incarnation: Number(incarnation),
    info,
    ageMs: 0,
    by,
  };
};
