/** The algorithms that make no timing assumptions, with their guarantees. */
import { allToAll, type Algorithm } from './algorithm.ts';
import { steadyFactor } from './factors.ts';
import { HALF, ONE } from '../../../core/rational.ts';
import { AVERAGES } from '../plan.ts';

/** Settings for rounds without deadlines. A node moves on after hearing from n - f nodes, because f may be down. */
const UNTIMED_ROUNDS: Pick<Algorithm, 'timing' | 'quorum' | 'missing'> = {
  timing: 'asynchronous',
  quorum: ({ n, f }) => n - f,
  missing: 'left out',
};

/**
 * Each node averages the first n - f values of a round, including its own. Delays alone can produce the worst-case
 * factor, even if no node crashes. With n = 2f, the two halves of the cluster might never hear from each other.
 */
export const asyncCrash: Algorithm = {
  model: 'async-crash',
  doc: 'crash faults: averages the first n - f values',
  source: 'Fekete 1987, 1994; Dolev et al. 1986',
  ...UNTIMED_ROUNDS,
  tolerates: 'crashes',
  retransmits: true,
  rules: AVERAGES,
  stops: ['master', 'rounds', 'local'],
  // Under `stop: local`, a node trims f values from each end of a list that can be as short as n - f, so n - 3f must be
  // positive. Trimming fewer values isn't enough, because two nodes can each miss a different set of f values.
  nodesPerFault: (stop) => (stop === 'local' ? 3 : 2),
  valuesUsed: ({ n, f }) => ({ least: n - f, most: n - f, own: true }),
  trim: ({ f }, estimating) => (estimating ? f : 0),
  selectStep: ({ f }) => f,
  factor: ({ rule, n, f }) => steadyFactor(rule, n - f, f),
  messagesPerRound: allToAll,
  messageFormula: 'n (n - 1)',
};

/**
 * Each node trims and averages the first n - f values, including its own. `select` uses every 2f-th value, because two
 * nodes can miss different sets of f values and can also receive f different Byzantine values.
 */
export const asyncByzantine: Algorithm = {
  model: 'async-byzantine',
  doc: 'Byzantine faults: drops the f lowest and f highest of the first n - f values and averages the rest',
  source: 'Dolev et al. 1986',
  ...UNTIMED_ROUNDS,
  tolerates: 'lies',
  retransmits: true,
  rules: AVERAGES,
  stops: ['master', 'rounds', 'local'],
  nodesPerFault: () => 5,
  valuesUsed: ({ n, f }) => ({ least: n - f, most: n - f, own: true }),
  trim: ({ f }, estimating) => (estimating ? 2 * f : f),
  selectStep: ({ f }) => 2 * f,
  factor: ({ rule, n, f }) => steadyFactor(rule, n - 3 * f, 2 * f),
  messagesPerRound: allToAll,
  messageFormula: 'n (n - 1)',
};

/**
 * See `rounds/witness.ts` for the steps. In the paper, nodes estimate how many rounds they need, but we don't support
 * `stop: local`. A round takes fewer messages if a node accepts a value before the original sender's message arrives.
 */
export const asyncWitness: Algorithm = {
  model: 'async-witness',
  doc: 'Byzantine faults, n > 3f: uses reliable broadcast so that any two nodes share n - f values',
  source: 'Abraham, Amit, Dolev 2004; Bracha 1987',
  ...UNTIMED_ROUNDS,
  tolerates: 'lies',
  retransmits: false,
  rules: ['midpoint'],
  stops: ['master', 'rounds'],
  nodesPerFault: () => 3,
  valuesUsed: ({ n, f }) => ({ least: n - f, most: n, own: false }),
  commonCore: true,
  trim: ({ f }) => f,
  selectStep: () => 0,
  factor: () => HALF,
  // There are n broadcasts of (n - 1) + 2 n (n - 1) messages each, and every node sends a report to every peer.
  messagesPerRound: ({ n }) => n * (n - 1 + 2 * n * (n - 1)) + n * (n - 1),
  messageFormula: 'n ((n - 1) + 2 n (n - 1)) + n (n - 1)',
};

/** Agreement on the inputs 0 and 1. See `rounds/binary.ts` for the steps. */
export const asyncBinary: Algorithm = {
  model: 'async-binary',
  doc: 'Byzantine faults, n > 3f: takes inputs of 0 or 1 and uses two echo phases per round',
  source: 'Bandarupalli et al. 2024 (BinAA)',
  ...UNTIMED_ROUNDS,
  tolerates: 'lies',
  retransmits: false,
  rules: ['midpoint'],
  stops: ['master', 'rounds'],
  nodesPerFault: () => 3,
  // A round ends with n - f votes for one value, or at least n - f votes for each of two values.
  valuesUsed: ({ n, f }) => ({ least: n - f, most: 2 * n, own: false }),
  trim: () => 0,
  selectStep: () => 0,
  factor: () => HALF,
  differsWithoutFaults: true,
  // A node sends at most three votes: an ECHO for its own value, an ECHO for the other value, and an ECHO2.
  messagesPerRound: (setting) => 3 * allToAll(setting),
  messageFormula: 'at most 3 n (n - 1)',
};

/** Extends binary agreement to any inputs. See `rounds/delphi-grid.ts` for the steps and the bounds. */
export const asyncDelphi: Algorithm = {
  model: 'async-delphi',
  doc: 'Byzantine faults, n > 3f: runs binary agreement on checkpoints near the inputs',
  source: 'Bandarupalli et al. 2024',
  ...UNTIMED_ROUNDS,
  tolerates: 'lies',
  retransmits: false,
  rules: ['mean'],
  specialMean: true,
  stops: ['master', 'rounds'],
  nodesPerFault: () => 3,
  valuesUsed: () => ({ least: 1, most: 1, own: true }),
  trim: () => 0,
  selectStep: () => 0,
  // Each round halves the nodes' disagreement on checkpoint weights (`DelphiGrid`), but not necessarily on values.
  factor: () => ONE,
  differsWithoutFaults: true,
  // A round takes at least one ECHO and one ECHO2 broadcast, and more if checkpoints reach a quorum at different times.
  amplifiesEchoes: true,
  messagesPerRound: (setting) => 2 * allToAll(setting),
  messageFormula:
    '2 n (n - 1), or more if checkpoints reach a quorum at different times (each message covers many checkpoints)',
};
