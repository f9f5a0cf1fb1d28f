/** The algorithms whose rounds have deadlines, with their guarantees. */
import { crashRatios, gradecastRatios, steadyFactor, worstCrashRound } from './factors.ts';
import { type AgreementSetting, type FaultMix, AVERAGES } from '../plan.ts';
import { HALF, ONE, ZERO, fraction, type Rational } from '../../../core/rational.ts';
import { allToAll, type Algorithm, type Resilience } from './algorithm.ts';

/** Settings for rounds with deadlines. A node waits for all values until the deadline and never requests a resend. */
const TIMED_ROUNDS: Pick<Algorithm, 'timing' | 'retransmits' | 'quorum'> = {
  timing: 'synchronous',
  retransmits: false,
  quorum: ({ n }) => n,
};

/**
 * Each node averages all the values that it receives, including its own. A value that arrives after its round has ended
 * is treated as lost in a crash. The factors for rounds with crashes come from exhaustive search (see `factors.ts`).
 */
export const syncCrash: Algorithm = {
  model: 'sync-crash',
  factorByCrashes: true,
  doc: 'crash faults: averages all received values',
  source: 'Dolev et al. 1986',
  ...TIMED_ROUNDS,
  tolerates: 'crashes',
  rules: AVERAGES,
  stops: ['master', 'rounds', 'local'],
  // `stop: local` requires n > 3f because round 0 trims f values from each end (see `Algorithm.trim`). n > 2f would be
  // enough if a node with m values trimmed only the f - (n - m) that its peers might miss, but trimming f is simpler.
  nodesPerFault: (stop) => (stop === 'local' ? 3 : 1),
  valuesUsed: ({ n }) => ({ least: 1, most: n, own: true }),
  missing: 'left out',
  trim: ({ f }, estimating) => (estimating ? f : 0),
  // Select every f-th value, because two nodes' lists can differ by up to f values.
  selectStep: ({ f }) => f,
  factor: worstCrashRound,
  runRatios: crashRatios,
  messagesPerRound: allToAll,
  messageFormula: 'n (n - 1)',
};

/**
 * Like `syncCrash`, except that a faulty node keeps running and must reach agreement like any other node. A round can
 * reduce the spread twice as much as it can with Byzantine faults (Fekete 1990). `mean` and `midpoint` only require
 * n > f, because every node receives the values of all correct nodes.
 */
export const syncOmission: Algorithm = {
  model: 'sync-omission',
  doc: 'send omission faults: averages all received values',
  source: 'Fekete 1990; Azadmanesh, Kieckhafer 2000',
  ...TIMED_ROUNDS,
  tolerates: 'omissions',
  rules: AVERAGES,
  stops: ['master', 'rounds'],
  nodesPerFault: () => 2,
  condition: omissionResilience,
  valuesUsed: ({ n }) => ({ least: 1, most: n, own: true }),
  missing: 'left out',
  trim: () => 0,
  selectStep: ({ f }) => f,
  // Omitting messages has the same effect on a round as crashing mid-broadcast. But the faulty nodes keep running, so
  // every round can hit the worst case. Their values are still valid.
  factor: (setting) => {
    const { rule, n, f } = setting;
    if (rule === 'mean') return fraction(BigInt(f), BigInt(n));
    if (rule === 'midpoint') return f === 0 ? ZERO : HALF;
    return worstCrashRound(setting);
  },
  messagesPerRound: allToAll,
  messageFormula: 'n (n - 1)',
};

function omissionResilience({ rule, n, f }: AgreementSetting): Resilience {
  const needsOneCorrect = rule === 'mean' || rule === 'midpoint';
  const holds = f === 0 || n > (needsOneCorrect ? f : 2 * f);
  const most = needsOneCorrect ? n - 1 : Math.floor((n - 1) / 2);
  const needed = `n > ${needsOneCorrect ? 'f' : '2f'}`;
  return {
    holds,
    rule: needed,
    condition: `sync-omission with the ${rule} rule requires ${needed}, so ${n} ${n === 1 ? 'node' : 'nodes'} can tolerate at most ${most} ${most === 1 ? 'fault' : 'faults'}`,
  };
}

/**
 * Each node trims and averages n values, substituting its own value for any that are missing. With n = 3f, Byzantine
 * nodes can keep two groups apart forever (Fischer, Lynch, Merritt 1986).
 */
export const syncByzantine: Algorithm = {
  model: 'sync-byzantine',
  doc: 'Byzantine faults: drops the f lowest and f highest of n values and averages the rest',
  source: 'Dolev et al. 1986; Welch, Lynch 1988 (midpoint)',
  ...TIMED_ROUNDS,
  tolerates: 'lies',
  rules: AVERAGES,
  stops: ['master', 'rounds', 'local'],
  nodesPerFault: () => 3,
  valuesUsed: ({ n }) => ({ least: n, most: n, own: true }),
  missing: 'own',
  trim: ({ f }) => f,
  selectStep: ({ f }) => f,
  factor: ({ rule, n, f }) => steadyFactor(rule, n - 2 * f, f),
  messagesPerRound: allToAll,
  messageFormula: 'n (n - 1)',
};

/**
 * Synchronous rounds with three kinds of faults. Asymmetric nodes send different values to different peers, symmetric
 * nodes send the same wrong value to every peer, and benign nodes fail in a way that every peer can detect (here, by
 * sending nothing). Knowing the number of each kind lets us tolerate more faults than if we assumed that every fault
 * was asymmetric. One extra asymmetric node can break the guarantee. We reject crashes and strategies whose values
 * reach only some nodes, because they could keep `select` from converging.
 *
 * Source: Kieckhafer and Azadmanesh 1994, IEEE TPDS 5(1).
 */
export const syncMixed: Algorithm = {
  model: 'sync-mixed',
  excludesCrashes: true,
  mixesFaults: true,
  doc: 'mixed faults, n > 3a + 2s + b: drops the a + s lowest and a + s highest values and averages the rest',
  source: 'Kieckhafer, Azadmanesh 1994',
  ...TIMED_ROUNDS,
  tolerates: 'lies',
  rules: AVERAGES,
  stops: ['master', 'rounds'],
  nodesPerFault: () => 3,
  condition: mixedResilience,
  valuesUsed: ({ n }) => ({ least: 1, most: n, own: true }),
  missing: 'left out',
  trim: (setting) => byzantineCountOf(setting),
  selectStep: (setting) => faultMixOf(setting).asymmetric,
  factor: mixedFactor,
  messagesPerRound: allToAll,
  messageFormula: 'n (n - 1)',
};

/** Returns the number of faults of each kind. If the setting has no breakdown, all f faults count as asymmetric. */
export function faultMixOf({ f, mixed }: AgreementSetting): FaultMix {
  return mixed ?? { asymmetric: f, symmetric: 0, benign: 0 };
}

function byzantineCountOf(setting: AgreementSetting): number {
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
    condition: `sync-mixed requires ${rule}, so it needs at least ${least + 1} nodes for ${counts}`,
  };
}

/** Returns the contraction factor. Two nodes' trimmed lists differ by at most one value per asymmetric node. */
function mixedFactor(setting: AgreementSetting): Rational {
  const { asymmetric, benign } = faultMixOf(setting);
  if (asymmetric === 0) return ZERO;
  return steadyFactor(setting.rule, setting.n - benign - 2 * byzantineCountOf(setting), asymmetric);
}

/** Synchronous Byzantine agreement that assumes a known bound on the distance between honest values. */
export const syncFca: Algorithm = {
  model: 'sync-fca',
  doc: 'Byzantine faults, n > 3f: keeps a value only if at least n - f received values are close to it',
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
  // This factor applies to the bound on the spread, not to the spread itself. See `fca.ts`.
  factor: ({ n, f }) => fraction(2n * BigInt(f), BigInt(n)),
  boundsWholeRunOnly: true,
  messagesPerRound: allToAll,
  messageFormula: 'n (n - 1)',
};

/** Synchronous agreement using gradecast. Each Byzantine node can disrupt only one round. */
export const syncGradecast: Algorithm = {
  model: 'sync-gradecast',
  vouchesForValues: true,
  doc: 'Byzantine faults, n > 3f: detects nodes that equivocate and ignores them from then on',
  source: 'Ben-Or, Dolev, Hoch 2010; Feldman, Micali 1988',
  ...TIMED_ROUNDS,
  tolerates: 'lies',
  rules: ['mean'],
  stops: ['master', 'rounds'],
  nodesPerFault: () => 3,
  // A node uses only the values that gradecast accepted (grade 1 or 2), so it may be left with just its own value.
  valuesUsed: ({ n }) => ({ least: 1, most: n, own: true }),
  missing: 'zero',
  trim: ({ f }) => f,
  selectStep: () => 0,
  factor: ({ n, f }) => fraction(BigInt(f), BigInt(n - 2 * f)),
  runRatios: gradecastRatios,
  messagesPerRound: (setting) => 3 * allToAll(setting),
  messageFormula: '3 n (n - 1)',
};

/**
 * Synchronous Byzantine agreement on an incomplete graph.
 *
 * If the graph tolerates f Byzantine nodes (see `algorithms/topology/conditions.ts`), which requires n > 3f, the range
 * of honest values never grows and converges to 0. There's no per-round factor, because a value can take several rounds
 * to cross the graph, so a single round might not shrink the range.
 */
export const syncGraph: Algorithm = {
  model: 'sync-graph',
  onGraph: true,
  doc: "Byzantine faults on an incomplete graph: drops the neighbors' extreme values and averages the rest",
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
  messageFormula: 'one per edge of the graph',
};
