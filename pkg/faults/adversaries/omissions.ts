/** Byzantine strategies that omit or delay messages. */
import type { ByzantineStrategy, StrategyInstance, AdversaryContext, Sides } from './adversary.ts';
import type { NodeId } from '../../core/ids.ts';
import { getOrInsert } from '../../core/maps.ts';

/** Sends nothing, which looks like a crash. */
export const silent: ByzantineStrategy = {
  kind: 'liar',
  doc: 'sends nothing',
  truthful: true,
  symmetry: 'benign',
  create: () => ({ send: () => [] }),
};

export const silentAfter: ByzantineStrategy = {
  kind: 'liar',
  doc: 'behaves honestly through round `faults.liars.lastRound`, then sends nothing',
  truthful: true,
  symmetry: 'benign',
  create: ({ lens, lastRound }) => ({
    send: (_to, body) => (lens.roundOf(body) > lastRound ? [] : [body]),
  }),
};

/** Drops each message with probability 1/2 but never sends a wrong value, as the omission fault models require. */
export const omit: ByzantineStrategy = {
  kind: 'liar',
  doc: 'sends correct values, but drops each message with probability 1/2',
  truthful: true,
  partial: true,
  create: ({ random }) => ({ send: (_to, body) => (random.chance(0.5) ? [body] : []) }),
};

/**
 * Sends correct messages, but only to nodes that started on its own side, so neither side hears from the faulty nodes
 * at the other end of the range. With the inputs in `test/docs/adversaries/worst-case.ts`, this reaches the proven
 * bound of every `sync-omission` rule in every round.
 */
export const ownSide: ByzantineStrategy = {
  kind: 'liar',
  doc: 'groups the nodes by input (low or high), and sends correct values only to its own group',
  truthful: true,
  partial: true,
  sides: 'everyone',
  create({ self, sides }) {
    const own = sides === undefined ? [] : ownSideOf(self, sides);
    return { send: (to, body) => (own.includes(to) ? [body] : []) };
  },
};

/** Returns the nodes that a node sends to under `own-side`. */
export function ownSideOf(self: NodeId, { low, high }: Sides): readonly NodeId[] {
  return high.includes(self) ? high : low;
}

/** Holds a round's messages until the receiver moves on to a later round, and then sends them in a burst. */
export const lateBurst: ByzantineStrategy = {
  kind: 'liar',
  doc: 'withholds its messages to each node until that node has moved on to a later round',
  create: holdBack,
};

function holdBack<M, V>({ lens }: AdversaryContext<M, V>): StrategyInstance<M> {
  /** The withheld messages, by receiver. */
  const held = new Map<NodeId, M[]>();
  return {
    send(to, body) {
      getOrInsert(held, to, () => []).push(body);
      return [];
    },
    receive(from, body) {
      const open = lens.read(body)?.round ?? 0;
      const waiting = held.get(from) ?? [];
      const due = waiting.filter((late) => lens.roundOf(late) < open);
      if (due.length === 0) return [];
      const rest = waiting.filter((late) => lens.roundOf(late) >= open);
      held.set(from, rest);
      return due.map((late) => ({ to: from, body: late }));
    },
  };
}
