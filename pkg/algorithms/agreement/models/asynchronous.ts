/** The algorithms that make no timing assumptions, with their guarantees. */
import { allToAll, type Algorithm } from './algorithm.ts';
import { steadyFactor } from './factors.ts';
import { HALF, ONE } from '../../../core/rational.ts';

/** Without deadlines, a node can wait for only n - f nodes, and it goes on without the others. */
const UNTIMED_ROUNDS: Pick<Algorithm, 'timing' | 'quorum' | 'missing'> = {
  timing: 'asynchronous',
  quorum: ({ n, f }) => n - f,
  missing: 'left out',
};

/** Asynchronous rounds that use the first n - f values; nodes may crash. */
export const asyncCrash: Algorithm = {
  model: 'async-crash',
  doc: 'nodes may crash: averages the first n - f values',
  source: 'Fekete 1987, 1994; Dolev et al. 1986',
  ...UNTIMED_ROUNDS,
  tolerates: 'crashes',
  retransmits: true,
  rules: ['select', 'mean', 'midpoint', 'median'],
  stops: ['master', 'rounds', 'local'],
  // `local` trims f on each side of what may be only n - f values, which must leave n - 3f. Trimming less is not
  // enough, as two nodes may miss different f values.
  nodesPerFault: (stop) => (stop === 'local' ? 3 : 2),
  valuesUsed: ({ n, f }) => ({ least: n - f, most: n - f, own: true }),
  trim: ({ f }, estimating) => (estimating ? f : 0),
  selectStep: ({ f }) => f,
  factor: ({ rule, n, f }) => steadyFactor(rule, n - f, f),
  messagesPerRound: allToAll,
  page: {
    update:
      'A node averages the first n - f values of a round, its own included. `select` takes every f-th of them.',
    messages: 'n (n - 1)',
    caveats: [
      'Slow messages are enough to attain the factor; no node has to crash.',
      'With n = 2f, two halves may never hear from each other.',
      '`stop: local` needs n > 3f, because round 0 drops f of n - f values on each side.',
    ],
  },
};

/** Asynchronous rounds that use the first n - f values; nodes may lie. */
export const asyncByzantine: Algorithm = {
  model: 'async-byzantine',
  doc: 'nodes may lie: drops the f lowest and the f highest of the first n - f values, averages the rest',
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
      'A node waits for the first n - f values, its own included, drops the f lowest and the f highest, and averages the rest. `select` takes every 2f-th of these: two nodes may miss f different values and receive f different lies.',
    messages: 'n (n - 1)',
    caveats: ['With fewer nodes, use `async-witness`, which sends more messages.'],
  },
};

/** Asynchronous agreement with reliable broadcast and witnesses; nodes may lie. */
export const asyncWitness: Algorithm = {
  model: 'async-witness',
  doc: 'nodes may lie, n > 3f: reliable broadcast, so that any two nodes share n - f values',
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
  // n broadcasts of (n - 1) + 2 n (n - 1) messages, and a report of each node to all others.
  messagesPerRound: ({ n }) => n * (n - 1 + 2 * n * (n - 1)) + n * (n - 1),
  page: {
    update:
      'A node sends its value by reliable broadcast (Bracha 1987): even a lying node cannot make two nodes accept different values from it. Then every node reports whose values it has accepted. A node waits until it has accepted everything in the reports of n - f nodes, its witnesses. So any two nodes share n - f values. It drops the f lowest and the f highest values and takes the midpoint of the rest.',
    messages: 'n ((n - 1) + 2 n (n - 1)) + n (n - 1)',
    messagesNote:
      'broadcasts and reports; fewer if a node accepts a value before the message of its origin arrives',
    caveats: [
      'The paper lets the nodes estimate the number of rounds; the lab does not offer `stop: local` here.',
    ],
  },
};

/** Asynchronous binary agreement by echoes; nodes may lie. */
export const asyncBinary: Algorithm = {
  model: 'async-binary',
  doc: 'nodes may lie, n > 3f, inputs 0 and 1: two steps of echoes per round',
  source: 'BinAA of Bandarupalli et al. 2024',
  ...UNTIMED_ROUNDS,
  tolerates: 'lies',
  retransmits: false,
  rules: ['midpoint'],
  stops: ['master', 'rounds'],
  nodesPerFault: () => 3,
  // n - f nodes for one value, or at least as many for each of two.
  valuesUsed: ({ n, f }) => ({ least: n - f, most: 2 * n, own: false }),
  trim: () => 0,
  selectStep: () => 0,
  factor: () => HALF,
  differsWithoutFaults: true,
  // At most: ECHO of the node's own value, ECHO of the other value, and ECHO2.
  messagesPerRound: (setting) => 3 * allToAll(setting),
  page: {
    update:
      "A node sends ECHO of its value, and of any other value for which it has received f + 1 ECHOs. It sends ECHO2 of the first value with n - f ECHOs. The next value is w after n - f ECHO2s of w, or (w + w') / 2 after n - f ECHOs of w and n - f of w'. In every round there are at most two different values, which are neighbours among the multiples of 1/2^r.",
    messages: 'at most 3 n (n - 1)',
    caveats: [
      'The inputs must be 0 or 1; `async-delphi` takes any.',
      'The factor is 1/2 even without faults, because a round can end in two ways.',
    ],
  },
};

/** Asynchronous agreement on the weights of checkpoints; nodes may lie. */
export const asyncDelphi: Algorithm = {
  model: 'async-delphi',
  doc: 'nodes may lie, n > 3f: binary agreement on checkpoints near the inputs',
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
  // Each round halves the differences between weights (`DelphiGrid`). Values need not come closer.
  factor: () => ONE,
  differsWithoutFaults: true,
  // One bundle of ECHO and one of ECHO2. More are sent when checkpoints reach their quorum at different times.
  amplifiesEchoes: true,
  messagesPerRound: (setting) => 2 * allToAll(setting),
  page: {
    update:
      'Level l has checkpoints at all multiples of 2^l `rho0`. On each level a node gives weight 1 to the two checkpoints next to its input, and weight 0 to all others. The nodes agree on every weight as in `async-binary`. Let w_l be the largest weight of level l, and x_l the mean of its checkpoints by weight. The result is the mean of all x_l, weighted by w_l |w_l - w_(l-1)|.',
    messages:
      '2 n (n - 1), each about many checkpoints; more if these reach their quorum at different times',
    caveats: [
      'Values may leave the range of the honest inputs, by at most their spread or `rho0`, whichever is larger.',
      'The honest inputs must be at most `delta` apart.',
      'The weights halve their distance in every round; the values need not come closer in each.',
      '`stop: rounds` takes four rounds more than the code of the authors; `pkg/algorithms/agreement/rounds/delphi-grid.ts` explains why.',
    ],
  },
};
