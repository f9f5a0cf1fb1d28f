/** The algorithms whose rounds end by the clock, with their guarantees. */
import { crashRatios, gradecastRatios, steadyFactor, worstCrashRound } from './factors.ts';
import type { AgreementSetting, FaultMix } from '../plan.ts';
import { HALF, ONE, ZERO, fraction, type Rational } from '../../../core/rational.ts';
import { allToAll, type Algorithm, type Resilience } from './algorithm.ts';

/** A node waits for all values until the deadline of the round, and never requests a missing value. */
const TIMED_ROUNDS: Pick<Algorithm, 'timing' | 'retransmits' | 'quorum'> = {
  timing: 'synchronous',
  retransmits: false,
  quorum: ({ n }) => n,
};

/** Synchronous rounds; nodes may crash. */
export const syncCrash: Algorithm = {
  model: 'sync-crash',
  factorByCrashes: true,
  doc: 'nodes may crash: averages all received values',
  source: 'Dolev et al. 1986; factors of crash rounds: exhaustive search',
  ...TIMED_ROUNDS,
  tolerates: 'crashes',
  rules: ['select', 'mean', 'midpoint', 'median'],
  stops: ['master', 'rounds', 'local'],
  // With n > 2f, `local` would work if a node with m values trimmed only the f - (n - m) values that others may
  // still miss. Round 0 trims f instead, as `Algorithm.trim` describes: that is simpler, but needs more nodes.
  nodesPerFault: (stop) => (stop === 'local' ? 3 : 1),
  valuesUsed: ({ n }) => ({ least: 1, most: n, own: true }),
  missing: 'left out',
  trim: ({ f }, estimating) => (estimating ? f : 0),
  // f is the number of values in which two nodes may differ.
  selectStep: ({ f }) => f,
  factor: worstCrashRound,
  runRatios: crashRatios,
  messagesPerRound: allToAll,
  page: {
    update:
      'A node averages all values that it receives, its own included. `select` takes every f-th of them.',
    messages: 'n (n - 1)',
    caveats: [
      'A round without a crash makes all values equal, so f + 1 rounds always give exact agreement. If c of n living nodes crash in a round, `mean` leaves at most c/n of the spread.',
      'A value that arrives after the end of its round counts as lost in a crash.',
    ],
  },
};

/** Synchronous rounds; nodes may omit messages. */
export const syncOmission: Algorithm = {
  model: 'sync-omission',
  doc: 'nodes may fail to send some messages: averages all received values',
  source:
    'Fekete 1990 (omissions allow twice the reduction of lies); Azadmanesh and Kieckhafer 2000',
  ...TIMED_ROUNDS,
  tolerates: 'omissions',
  rules: ['select', 'mean', 'midpoint', 'median'],
  stops: ['master', 'rounds'],
  nodesPerFault: () => 2,
  condition: omissionResilience,
  valuesUsed: ({ n }) => ({ least: 1, most: n, own: true }),
  missing: 'left out',
  trim: () => 0,
  selectStep: ({ f }) => f,
  // The same as a round in which c nodes crash after reaching only some of the others. But these nodes continue,
  // so every round may be the worst. The value of a node that omits messages is as valid as any other.
  factor: (setting) => {
    const { rule, n, f } = setting;
    if (rule === 'mean') return fraction(BigInt(f), BigInt(n));
    if (rule === 'midpoint') return f === 0 ? ZERO : HALF;
    return worstCrashRound(setting);
  },
  messagesPerRound: allToAll,
  page: {
    update:
      'As `sync-crash`, but a faulty node stays and may leave out any of its messages in every round. Its values are correct, and it has to reach agreement too.',
    messages: 'n (n - 1)',
    caveats: [
      'Every round can be the worst one: unlike crashes, omissions are not used up.',
      '`mean` and `midpoint` need n > f only: everybody hears all values of the correct nodes, so two means differ by at most f/n of the spread, and two midpoints by half of it. The others need n > 2f.',
    ],
  },
};

function omissionResilience({ rule, n, f }: AgreementSetting): Resilience {
  const needsOneCorrect = rule === 'mean' || rule === 'midpoint';
  const holds = f === 0 || n > (needsOneCorrect ? f : 2 * f);
  const most = needsOneCorrect ? n - 1 : Math.floor((n - 1) / 2);
  const needed = `n > ${needsOneCorrect ? 'f' : '2f'}`;
  return {
    holds,
    rule: needed,
    condition: `${n} nodes tolerate at most ${most} faults in sync-omission with ${rule} (${needed})`,
  };
}

/** Synchronous rounds; nodes may lie. */
export const syncByzantine: Algorithm = {
  model: 'sync-byzantine',
  doc: 'nodes may lie: drops the f lowest and the f highest of n values, averages the rest',
  source: 'Dolev et al. 1986; Welch, Lynch 1988 (midpoint)',
  ...TIMED_ROUNDS,
  tolerates: 'lies',
  rules: ['select', 'mean', 'midpoint', 'median'],
  stops: ['master', 'rounds', 'local'],
  nodesPerFault: () => 3,
  valuesUsed: ({ n }) => ({ least: n, most: n, own: true }),
  missing: 'own',
  trim: ({ f }) => f,
  selectStep: ({ f }) => f,
  factor: ({ rule, n, f }) => steadyFactor(rule, n - 2 * f, f),
  messagesPerRound: allToAll,
  page: {
    update:
      'A node uses n values; for a missing one it takes its own. It drops the f lowest and the f highest values and averages the rest. `select` takes every f-th of these.',
    messages: 'n (n - 1)',
    caveats: [
      'With n = 3f, lying nodes can keep two groups apart forever (Fischer, Lynch, Merritt 1986).',
      'As soon as one node is silent, every round takes `network.roundMs`.',
    ],
  },
};

/**
 * Synchronous rounds with three kinds of faults. Asymmetric nodes send different values to different nodes,
 * symmetric ones send the same lie to all, and all nodes can see that benign ones are faulty (here: they send
 * nothing). If the number of each kind is known, more faults are tolerated than if all are assumed to be of the
 * worst kind.
 *
 * Source: Kieckhafer and Azadmanesh 1994, IEEE TPDS 5(1).
 */
export const syncMixed: Algorithm = {
  model: 'sync-mixed',
  mixesFaults: true,
  doc: 'three kinds of faults, n > 3a + 2s + b: drops a + s values on each side, averages the rest',
  source: 'Kieckhafer, Azadmanesh 1994',
  ...TIMED_ROUNDS,
  tolerates: 'lies',
  rules: ['select', 'mean', 'midpoint', 'median'],
  stops: ['master', 'rounds'],
  nodesPerFault: () => 3,
  condition: mixedResilience,
  valuesUsed: ({ n }) => ({ least: 1, most: n, own: true }),
  missing: 'left out',
  trim: (setting) => liarCountOf(setting),
  selectStep: (setting) => faultMixOf(setting).asymmetric,
  factor: mixedFactor,
  messagesPerRound: allToAll,
  page: {
    update:
      'Faults are counted by kind (`agreement.mixed`): a asymmetric nodes tell different nodes different lies, s symmetric nodes tell all the same lie, and b benign nodes are silent. A node drops the a + s lowest and highest of the received values and averages the rest. `select` takes every a-th of these.',
    messages: 'n (n - 1)',
    caveats: [
      'One asymmetric node more than assumed breaks the guarantee.',
      'All lying nodes of a run use one strategy, so a run cannot show two kinds of lies together.',
      'The lab refuses other faults, because `select` might not converge: crashes in the middle of a broadcast, and messages that only some nodes receive (`omit`, `own-side`) or can read (`malformed`).',
    ],
  },
};

/** The faults by kind. If the setting does not give them, all faults may be of the worst kind. */
export function faultMixOf({ f, mixed }: AgreementSetting): FaultMix {
  return mixed ?? { asymmetric: f, symmetric: 0, benign: 0 };
}

function liarCountOf(setting: AgreementSetting): number {
  const { asymmetric, symmetric } = faultMixOf(setting);
  return asymmetric + symmetric;
}

function mixedResilience(setting: AgreementSetting): Resilience {
  const { asymmetric, symmetric, benign } = faultMixOf(setting);
  const least = 3 * asymmetric + 2 * symmetric + benign;
  const holds = setting.n > least;
  const counts = `a = ${asymmetric}, s = ${symmetric}, b = ${benign}`;
  const rule = 'n > 3a + 2s + b';
  return {
    holds,
    rule,
    condition: `sync-mixed needs at least ${least + 1} nodes for ${counts} (${rule})`,
  };
}

/** After removing benign nodes and trimming a + s values on each side, at most a of the remaining values differ. */
function mixedFactor(setting: AgreementSetting): Rational {
  const { asymmetric, benign } = faultMixOf(setting);
  if (asymmetric === 0) return ZERO;
  return steadyFactor(setting.rule, setting.n - benign - 2 * liarCountOf(setting), asymmetric);
}

/** Synchronous rounds with a known bound on the distance of honest values; nodes may lie. */
export const syncFca: Algorithm = {
  model: 'sync-fca',
  doc: 'nodes may lie, n > 3f: ignores values that are close to fewer than n - f values',
  source: 'Mahaney, Schneider 1985 (fast convergence algorithm)',
  ...TIMED_ROUNDS,
  tolerates: 'lies',
  rules: ['mean'],
  specialMean: true,
  stops: ['master', 'rounds'],
  nodesPerFault: () => 3,
  valuesUsed: ({ n }) => ({ least: 1, most: n, own: true }),
  missing: 'left out',
  trim: () => 0,
  selectStep: () => 0,
  // The factor of the bound on the spread, not of the spread itself: see `fca.ts`.
  factor: ({ n, f }) => fraction(2n * BigInt(f), BigInt(n)),
  boundsWholeRunOnly: true,
  messagesPerRound: allToAll,
  page: {
    update:
      'All nodes know a bound d on the spread: first the spread of the honest inputs, which the master tells them, and after each round 2f/n of the bound before. A node takes the mean of the acceptable values: those that are at most d away from n - f received values.',
    messages: 'n (n - 1)',
    caveats: [
      'Values may leave the range of the honest inputs, by at most f/(n - 2f) of their spread.',
      'After R rounds the spread is at most (2f/n)^R of the first one. A single round may increase a spread that was far below this bound.',
    ],
  },
};

/** Synchronous gradecasts; nodes may lie, but each can do harm only once. */
export const syncGradecast: Algorithm = {
  model: 'sync-gradecast',
  vouchesForValues: true,
  doc: 'nodes may lie, n > 3f: detects nodes that send different values, and ignores them',
  source: 'Ben-Or, Dolev, Hoch 2010; Feldman, Micali 1988',
  ...TIMED_ROUNDS,
  tolerates: 'lies',
  rules: ['mean'],
  stops: ['master', 'rounds'],
  nodesPerFault: () => 3,
  // One value per graded node. Whether a node was rightly left out follows from which nodes were silent.
  valuesUsed: ({ n }) => ({ least: 1, most: n, own: true }),
  missing: 'zero',
  trim: ({ f }) => f,
  selectStep: () => 0,
  factor: ({ n, f }) => fraction(BigInt(f), BigInt(n - 2 * f)),
  runRatios: gradecastRatios,
  messagesPerRound: (setting) => 3 * allToAll(setting),
  page: {
    update:
      'A round has three phases. Every node sends its value, repeats the values that it has received, and votes for those that n - f nodes have received. A value gets grade 2 with n - f votes and grade 1 with f + 1 votes. If one correct node gives grade 2, all correct nodes give at least grade 1 to the same value. A node takes the graded values, and 0 for each missing one, drops the f lowest and the f highest, and takes the mean. From then on it ignores every node whose grade was below 2.',
    messages: '3 n (n - 1)',
    caveats: [
      'Every lying node can do harm only once. If t_1, ..., t_R of them do so in rounds 1 to R, at most t_1 ... t_R / (n - 2f)^R of the spread is left, and f + 1 rounds give exact agreement. The factor in the table is for a single round.',
      'A message contains up to n values, as all gradecasts of a round are sent together.',
    ],
  },
};

/**
 * Synchronous rounds on an incomplete graph; nodes may lie.
 *
 * If the graph tolerates f liars (`algorithms/topology/conditions.ts`; n > 3f is necessary), the range of the honest values
 * never grows, and tends to 0. A single round need not shrink it, as a value may take several rounds to reach
 * the other end of the graph. So there is no factor per round.
 */
export const syncGraph: Algorithm = {
  model: 'sync-graph',
  onGraph: true,
  doc: 'nodes may lie, incomplete graph: drops extreme values of the neighbours, averages the rest',
  source: 'LeBlanc et al. 2013 (w-msr); Vaidya, Tseng, Liang 2012 (iabc)',
  ...TIMED_ROUNDS,
  tolerates: 'lies',
  rules: ['w-msr', 'iabc'],
  stops: ['master', 'rounds'],
  nodesPerFault: () => 3,
  valuesUsed: (_, audible) => ({ least: audible + 1, most: audible + 1, own: true }),
  missing: 'own',
  trim: ({ f }) => f,
  selectStep: () => 0,
  factor: () => ONE,
  differsWithoutFaults: true,
  messagesPerRound: allToAll,
  page: {
    update:
      'A node hears only its neighbours in `agreement.topology`. `w-msr` drops up to f values above its own and up to f below it. `iabc` drops the f highest and the f lowest values of the neighbours. Both continue with the mean of the rest and the own value.',
    messages: 'one on every edge of the graph',
    caveats: [
      'A single round need not reduce the spread, but [several together](#incomplete-graphs) do.',
    ],
  },
};
