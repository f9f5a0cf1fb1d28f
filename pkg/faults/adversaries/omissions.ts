/** Faulty nodes that leave messages out or hold them back. */
import type { LiarStrategy, LiarBehaviour, AdversaryContext } from './adversary.ts';
import type { NodeId } from '../../core/ids.ts';
import { getOrInsert } from '../../core/maps.ts';

/** Sends nothing, which looks like a crash. */
export const silent: LiarStrategy = {
  kind: 'liar',
  doc: 'sends nothing',
  truthful: true,
  symmetry: 'benign',
  create: () => ({ send: () => [] }),
};

export const silentAfter: LiarStrategy = {
  kind: 'liar',
  doc: 'is honest up to round `faults.liars.lastRound`, then silent',
  truthful: true,
  symmetry: 'benign',
  create: ({ lens, lastRound }) => ({
    send: (_to, body) => (lens.roundOf(body) > lastRound ? [] : [body]),
  }),
};

/**
 * Sends correct messages, but omits each with probability 1/2. This is the fault of the omission models, in
 * which a node never lies.
 */
export const omit: LiarStrategy = {
  kind: 'liar',
  doc: 'is honest, but leaves out every message with probability 1/2',
  truthful: true,
  partial: true,
  create: ({ random }) => ({ send: (_to, body) => (random.chance(0.5) ? [body] : []) }),
};

/**
 * Sends correct messages, but only to the nodes that began on its own side. So the other side receives values only from
 * its own faulty nodes, which are at the other end of the range, or from none. It attains the proven factor of every
 * rule of sync-omission in every round, with the inputs of `test/docs/adversaries/worst-case.ts`.
 */
export const ownSide: LiarStrategy = {
  kind: 'liar',
  doc:
    'is honest, but sends only to nodes whose input is on the same side of the middle as its ' +
    'own',
  truthful: true,
  partial: true,
  sides: 'everyone',
  create({ self, sides }) {
    const own = sides?.high.includes(self) === true ? sides.high : (sides?.low ?? []);
    return { send: (to, body) => (own.includes(to) ? [body] : []) };
  },
};

/**
 * Sends everything too late, and then at once: a node gets the messages of a round only after it has sent
 * messages of a later one.
 */
export const lateBurst: LiarStrategy = {
  kind: 'liar',
  doc: 'holds back its messages to a node until that node is in a later round',
  create: holdBack,
};

function holdBack<M, V>({ lens }: AdversaryContext<M, V>): LiarBehaviour<M> {
  /** For each receiver, the messages of the honest half that are not due yet. */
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
