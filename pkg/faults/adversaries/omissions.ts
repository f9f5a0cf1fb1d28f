/** Faulty nodes that leave messages out or hold them back. */
import type { LiarStrategy, AddressedMessage, LiarBehaviour } from './adversary.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Lens } from '../lens.ts';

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
  create: ({ lens }) => new LateBurst(lens),
};

class LateBurst<M, V> implements LiarBehaviour<M> {
  readonly #lens: Lens<M, V>;
  /** For each receiver, the messages of the honest half that are not due yet. */
  readonly #waiting = new Map<NodeId, M[]>();

  constructor(lens: Lens<M, V>) {
    this.#lens = lens;
  }

  send(to: NodeId, body: M): readonly M[] {
    const waiting = this.#waiting.get(to);
    if (waiting === undefined) this.#waiting.set(to, [body]);
    else waiting.push(body);
    return [];
  }

  receive(from: NodeId, body: M): readonly AddressedMessage<M>[] {
    const open = this.#lens.read(body)?.round ?? 0;
    const waiting = this.#waiting.get(from) ?? [];
    const due = waiting.filter((late) => this.#lens.roundOf(late) < open);
    if (due.length === 0) return [];
    const rest = waiting.filter((late) => this.#lens.roundOf(late) >= open);
    this.#waiting.set(from, rest);
    return due.map((late) => ({ to: from, body: late }));
  }
}
