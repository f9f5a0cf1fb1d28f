/** The algorithms that make no timing assumptions, with their guarantees. */
import { allToAll, type Algorithm } from './algorithm.ts';
import { steadyFactor } from './factors.ts';
import { HALF, ONE } from '../../../core/rational.ts';

/** Settings for rounds without deadlines. A node moves on after hearing from n - f nodes, because f may be down. */
const UNTIMED_ROUNDS: Pick<Algorithm, 'timing' | 'quorum' | 'missing'> = {
  timing: 'asynchronous',
  quorum: ({ n, f }) => n - f,
  missing: 'left out',
};

export const asyncCrash: Algorithm = {
  model: 'async-crash',
  doc: 'crash faults: averages the first n - f values',
  source: 'Fekete 1987, 1994; Dolev et al. 1986',
  ...UNTIMED_ROUNDS,
  tolerates: 'crashes',
  retransmits: true,
  rules: ['select', 'mean', 'midpoint', 'median'],
  stops: ['master', 'rounds', 'local'],
  // Under `stop: local`, a node trims f values from each end of a list that can be as short as n - f, so n - 3f must be
  // positive. Trimming fewer values isn't enough, because two nodes can each miss a different set of f values.
  nodesPerFault: (stop) => (stop === 'local' ? 3 : 2),
  valuesUsed: ({ n, f }) => ({ least: n - f, most: n - f, own: true }),
  trim: ({ f }, estimating) => (estimating ? f : 0),
  selectStep: ({ f }) => f,
  factor: ({ rule, n, f }) => steadyFactor(rule, n - f, f),
  messagesPerRound: allToAll,
  page: {
    update:
      'Each node averages the first n - f values of a round, including its own. `select` uses every f-th value.',
    messages: 'n (n - 1)',
    caveats: [
      'Message delays alone can produce the worst-case factor, even if no node crashes.',
      'With n = 2f, the two halves of the cluster might never hear from each other.',
      '`stop: local` requires n > 3f, because in round 0, a node has only n - f values and must have at least one left after dropping the f lowest and f highest.',
    ],
  },
};

export const asyncByzantine: Algorithm = {
  model: 'async-byzantine',
  doc: 'Byzantine faults: drops the f lowest and f highest of the first n - f values and averages the rest',
  source: 'Dolev et al. 1986',
  ...UNTIMED_ROUNDS,
  tolerates: 'lies',
  retransmits: true,
  rules: ['select', 'mean', 'midpoint', 'median'],
  stops: ['master', 'rounds', 'local'],
  nodesPerFault: () => 5,
  valuesUsed: ({ n, f }) => ({ least: n - f, most: n - f, own: true }),
  trim: ({ f }, estimating) => (estimating ? 2 * f : f),
  selectStep: ({ f }) => 2 * f,
  factor: ({ rule, n, f }) => steadyFactor(rule, n - 3 * f, 2 * f),
  messagesPerRound: allToAll,
  page: {
    update:
      'Each node waits for the first n - f values, including its own, drops the f lowest and f highest, and averages the rest. `select` uses every 2f-th remaining value, because two nodes can miss different sets of f values and can also receive f different Byzantine values.',
    messages: 'n (n - 1)',
    caveats: [
      'If you have too few nodes for n > 5f, use `async-witness`, which sends more messages.',
    ],
  },
};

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
  page: {
    update:
      "Each node sends its value by reliable broadcast (Bracha 1987), so even a Byzantine node can't make two nodes accept different values from it. Each node then reports whose values it has accepted, and waits until it has accepted every value in the reports of n - f nodes, called its witnesses. This guarantees that any two nodes share n - f values. Finally, the node drops the f lowest and f highest values and takes the midpoint of the rest.",
    messages: 'n ((n - 1) + 2 n (n - 1)) + n (n - 1)',
    messagesNote:
      "this includes broadcasts and reports; the count is lower if a node accepts a value before the original sender's message arrives",
    caveats: [
      "In the paper, nodes estimate how many rounds they need. Murmuration doesn't support `stop: local` for this algorithm.",
    ],
  },
};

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
  page: {
    update:
      "Each node sends an ECHO for its own value, and for any other value that has received f + 1 ECHOs. It sends an ECHO2 for the first value that receives n - f ECHOs. Its next value is w if it receives n - f ECHO2s for w, or (w + w') / 2 if it receives n - f ECHOs for each of w and w'. Each round has at most two distinct values, and they're adjacent multiples of 1/2^r.",
    messages: 'at most 3 n (n - 1)',
    caveats: [
      'The inputs must be 0 or 1. For other inputs, use `async-delphi`.',
      'The factor is 1/2 even without faults, because one node can end a round with a value w while another ends it halfway between w and a neighboring value.',
    ],
  },
};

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
  page: {
    update:
      'Level l has a checkpoint at every multiple of `rho0` × 2^l. On each level, a node gives weight 1 to the two checkpoints that bracket its input and weight 0 to the rest. The nodes then agree on each weight, as in `async-binary`. Let w_l be the largest weight on level l, and let x_l be the weighted mean of its checkpoints. The result is the mean of all x_l, weighted by w_l |w_l - w_(l-1)|.',
    messages:
      '2 n (n - 1), or more if checkpoints reach a quorum at different times (each message covers many checkpoints)',
    caveats: [
      'Values can leave the range of honest inputs by up to the spread of those inputs or `rho0`, whichever is larger.',
      'The honest inputs must be at most `delta` apart.',
      "Each round halves the differences between weights, but the values don't necessarily get closer in every round.",
      "`stop: rounds` runs four more rounds than the authors' implementation, because the error bound that we can prove is up to 15 times as large as theirs.",
    ],
  },
};
