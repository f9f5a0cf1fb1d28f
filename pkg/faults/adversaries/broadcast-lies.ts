/** Byzantine strategies that target reliable broadcast, witness reports, and gradecast. */
import type { ByzantineStrategy, AdversaryContext, StrategyInstance } from './adversary.ts';
import { splittingValue, isHigh } from './value-lies.ts';

/**
 * Tries to make a reliable broadcast deliver two different values. It sends conflicting INIT and ECHO messages to the
 * two halves of the cluster, and sends READY as the protocol dictates.
 */
export const broadcastSplit: ByzantineStrategy = {
  kind: 'liar',
  doc: 'broadcasts and echoes one value to half of the nodes, and a different value to the rest',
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

/** Sends false witness reports, which misstate the broadcasts that the Byzantine node has delivered. */
export const witnessLies: ByzantineStrategy = {
  kind: 'liar',
  doc: "reports values that it hasn't accepted, claiming to have them from all nodes or from a random subset",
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
 * Does the only damage that a Byzantine node can do in gradecast: half of the honest nodes see its value with grade 1,
 * while the rest see grade 0 and count the value as 0. All Byzantine nodes do this together in round 0, which gives a
 * contraction factor of t / (n - 2t). The honest nodes then detect the Byzantine nodes, so later rounds are unaffected.
 *
 * Each Byzantine node sends its value to only n - 2t honest nodes. The Byzantine nodes also echo the value to one of
 * those honest nodes. That node has then seen the value from n - t nodes, so it votes for the value. Its vote plus the
 * t Byzantine votes gives the targeted nodes t + 1 votes.
 *
 * Source: derived from the thresholds in Ben-Or, Dolev, Hoch 2010.
 */
export const gradeSplit: ByzantineStrategy = {
  kind: 'liar',
  doc: 'convinces only half of the honest nodes to accept its value (with grade 1), and is then detected',
  needs: 'quote',
  create: splitGrades,
};

function splitGrades<M, V>(context: AdversaryContext<M, V>): StrategyInstance<M> {
  const { lens, correct, liars, knowledge } = context;
  const reached = correct.slice(0, correct.length - liars.length);
  /** The value to gradecast, once it's known. */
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
 * Tries to make honest nodes see different values from the same Byzantine node, each with grade 2. In all three phases,
 * it tells the high half of the nodes that every Byzantine node sent the maximum, and tells the low half that they sent
 * the minimum. With n = 3t, half of the honest nodes plus the Byzantine nodes add up to n - t, so the attack succeeds
 * in every round. With n = 3t + 1, the attack has no effect.
 *
 * Source: derived from the thresholds in Ben-Or, Dolev, Hoch 2010.
 */
export const quoteSplit: ByzantineStrategy = {
  kind: 'liar',
  doc: 'in every phase, tells each half of the cluster a different story about what the Byzantine nodes sent',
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
