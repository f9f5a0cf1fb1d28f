/** Liars that attack reliable broadcast, witnesses and gradecast. */
import type { LiarStrategy, AdversaryContext, LiarBehaviour } from './adversary.ts';
import { splittingValue, isHigh } from './value-lies.ts';

/**
 * Tries to make a reliable broadcast deliver two values: it sends the two halves different INIT and ECHO messages, and
 * the READY that follows from them by the protocol.
 */
export const broadcastSplit: LiarStrategy = {
  kind: 'liar',
  doc: 'broadcasts and echoes different values to the two halves of the nodes',
  needs: 'isInitOrEcho',
  create: (context) => ({
    send(to, body) {
      const { lens } = context;
      const claim = splittingValue(context, to);
      if (claim === undefined || lens.isInitOrEcho?.(body) !== true) return [body];
      return [lens.write(body, claim)];
    },
  }),
};

/** Sends wrong reports of the broadcasts that it has delivered. */
export const witnessLies: LiarStrategy = {
  kind: 'liar',
  doc: 'reports values that it has not accepted: of all nodes, or of random ones',
  needs: 'report',
  create: ({ lens, correct, random }) => ({
    send(_to, body) {
      const reported = lens.reported?.(body);
      if (reported === undefined) return [body];
      const lies = [...new Set([...reported, ...correct])];
      const wrong = random.chance(0.5) ? lies : random.shuffle(lies).slice(0, reported.length);
      return [lens.report?.(body, wrong) ?? body];
    },
  }),
};

/**
 * The only harm that a liar can do in a gradecast: half of the correct nodes see its value with grade 1, the others
 * with grade 0 and count it as 0. All liars do this together in round 0, and attain t / (n - 2t). Then every correct
 * node has detected them, and they have no further effect.
 *
 * A liar casts its value to only n - 2t correct nodes. The liars also quote the value to one of these, the voter, which
 * then has it from n - t nodes and votes for it. With the votes of the liars, the nodes that should see the value get
 * t + 1 votes.
 *
 * Source: derived from the thresholds in Ben-Or, Dolev, Hoch 2010.
 */
export const gradeSplit: LiarStrategy = {
  kind: 'liar',
  doc: 'makes only the upper half of the nodes accept its value (with grade 1), once',
  needs: 'quote',
  create: splitGrades,
};

function splitGrades<M, V>(context: AdversaryContext<M, V>): LiarBehaviour<M> {
  const { lens, correct, liars, knowledge } = context;
  const reached = correct.slice(0, correct.length - liars.length);
  /** The value that is cast, once it is known. */
  let cast: V | undefined;
  return {
    send(to, body) {
      const quoted = lens.quoted?.(body);
      if (quoted === undefined) cast ??= knowledge.range?.max;
      const value = cast;
      if (value === undefined) return [body];
      if (quoted === undefined)
        return reached.includes(to) || liars.includes(to) ? [lens.write(body, value)] : [];
      const getsLie = quoted.phase === 'heard' ? to === correct[0] : isHigh(context, to) === true;
      const honest = quoted.values.filter(([id]) => !liars.includes(id));
      const quotes = getsLie ? [...honest, ...liars.map((id) => [id, value] as const)] : honest;
      return [lens.quote?.(body, quotes) ?? body];
    },
  };
}

/**
 * Tries to make correct nodes see different values of one liar with grade 2. In all three phases it tells
 * each half that every liar has sent the value that keeps this half where it is. With n = 3t, half of the
 * correct nodes and the liars together are n - t nodes, and it succeeds in every round. With one more node it
 * has no effect.
 *
 * Source: derived from the thresholds in Ben-Or, Dolev, Hoch 2010.
 */
export const quoteSplit: LiarStrategy = {
  kind: 'liar',
  doc:
    'tells the two halves of the nodes different values for all liars, in every step of the ' +
    'algorithm',
  needs: 'quote',
  create: (context) => ({
    send(to, body) {
      const { lens, liars } = context;
      const claim = splittingValue(context, to);
      if (claim === undefined) return [body];
      const quoted = lens.quoted?.(body);
      if (quoted === undefined) return [lens.write(body, claim)];
      const honest = quoted.values.filter(([id]) => !liars.includes(id));
      return [lens.quote?.(body, [...honest, ...liars.map((id) => [id, claim] as const)]) ?? body];
    },
  }),
};
