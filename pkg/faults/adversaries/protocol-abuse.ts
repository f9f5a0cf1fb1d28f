/** Liars that send messages which the protocol does not allow. */
import type { LiarStrategy } from './adversary.ts';
import { EXTREME } from './value-lies.ts';
import type { NodeId } from '../../core/ids.ts';

/** Sends several values for the same round, to vote more than once. */
export const duplicateStuffing: LiarStrategy = {
  kind: 'liar',
  doc: 'sends everything four times: twice with the largest correct value, then twice with the smallest',
  create: ({ lens, knowledge }) => ({
    send(_to, body) {
      const { range } = knowledge;
      if (range === undefined || lens.read(body) === undefined) return [body, body, body, body];
      const [high, low] = [lens.write(body, range.max), lens.write(body, range.min)];
      return [high, high, low, low];
    },
  }),
};

/** How many rounds ahead `future-flood` sends, and a round that no run reaches. */
const ROUNDS_AHEAD = 8;
const UNREACHABLE_ROUND = Number.MAX_SAFE_INTEGER;

/** Tries to fill the memory of others with messages of future rounds. */
export const futureFlood: LiarStrategy = {
  kind: 'liar',
  doc: `adds extreme values for the next ${ROUNDS_AHEAD} rounds, and for a round that never comes`,
  create: ({ lens }) => ({
    send(_to, body) {
      const honest = lens.read(body);
      if (honest === undefined) return [body];
      const lie = lens.write(body, lens.numbers.of(EXTREME));
      const later = Array.from({ length: ROUNDS_AHEAD }, (_, index) => honest.round + 1 + index);
      return [body, ...[...later, UNREACHABLE_ROUND].map((round) => lens.atRound(lie, round))];
    },
  }),
};

/**
 * Sends messages in the name of other nodes. Links authenticate the sender (`net/handshake.ts`), so this is
 * only possible where messages name their origin, as in a reliable broadcast. For other protocols this
 * strategy is refused.
 */
export const forgedSender: LiarStrategy = {
  kind: 'liar',
  doc: 'repeats everything in the name of every correct node, with an extreme value',
  needs: 'inNameOf',
  create: ({ lens, correct }) => ({
    send(_to, body) {
      if (lens.read(body) === undefined) return [body];
      const lie = lens.write(body, lens.numbers.of(EXTREME));
      return [body, ...correct.map((origin) => lens.inNameOf?.(lie, origin) ?? lie)];
    },
  }),
};

/** Sent instead of a value. Only the last five make the receiver close the link. */
const ODD_VALUES: readonly unknown[] = [
  Number.NaN,
  Infinity,
  -Infinity,
  -0,
  1e308,
  -1e308,
  'string',
  '1/0',
  '-0',
  '1e99999',
  '9'.repeat(1000),
  null,
  true,
  [0, 1],
  { value: 0 },
  undefined,
];

/**
 * Sends invalid values and invalid messages. If the shape of a message is valid, the protocol counts the
 * invalid value and ignores it. Otherwise the receiver closes the link, and the liar is silent towards it
 * from then on.
 */
export const malformed: LiarStrategy = {
  kind: 'liar',
  doc: 'sends odd numbers (NaN, Infinity, 1e308, "string", -0) and messages without some fields',
  // Nodes receive different values: some are valid numbers, and some make the receiver close the link.
  partial: true,
  create: ({ lens, random }) => ({
    send: (_to, body) => [lens.raw(body, ODD_VALUES[random.integer(ODD_VALUES.length)])],
  }),
};

/** Claims at once to have decided a value far outside the range. */
export const prematureHalt: LiarStrategy = {
  kind: 'liar',
  doc: 'announces once that it has decided on an extreme value, and sends nothing else',
  needs: 'halted',
  create({ lens }) {
    const notified = new Set<NodeId>();
    return {
      send(to, body) {
        if (notified.has(to)) return [];
        notified.add(to);
        return [lens.halted?.(body, lens.numbers.of(EXTREME)) ?? body];
      },
    };
  },
};
