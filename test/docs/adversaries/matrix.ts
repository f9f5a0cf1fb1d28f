/**
 * Runs every adversary against every algorithm and records the worst contraction factor in any round. Each run's
 * `contraction` check verifies that the measured factor never exceeds the proven one.
 */
import { ALGORITHMS } from '../../../pkg/algorithms/agreement/models/registry.ts';
import type { GraphRate } from '../../../pkg/algorithms/agreement/bounds/graph-rate.ts';
import type { Model, AgreementSetting } from '../../../pkg/algorithms/agreement/plan.ts';
import { ONE, ZERO, compare, max, type Rational } from '../../../pkg/core/rational.ts';
import { Random } from '../../../pkg/core/random.ts';
import { STRATEGY_NAMES, SCHEDULER_NAMES } from '../../../pkg/faults/adversaries/names.ts';
import {
  whyStrategyUnusable,
  whySchedulerUnusable,
} from '../../../pkg/kinds/agreement/usable-adversaries.ts';
import { measure, paceOf } from './measure.ts';
import { exactExperiment, worstInputs } from './worst-case.ts';
import { planRun } from '../../../pkg/lab/planner.ts';

/** An algorithm configuration that adversaries are measured against. */
export interface Column {
  readonly setting: AgreementSetting;
  /** The proven contraction factor and the number of rounds it covers, or undefined if no factor below 1 is proven. */
  readonly proven: GraphRate | undefined;
}

/** The result of running one adversary against one algorithm. */
export interface Cell extends Column {
  /** The worst measured factor, or undefined if the adversary doesn't apply to this algorithm. */
  readonly factor: Rational | undefined;
  /** Whether every check passed in every run. */
  readonly sound: boolean;
}

/** One adversary's results against all the algorithms in its table. */
export interface Row {
  readonly adversary: string;
  /** The kind of fault that these algorithms tolerate. */
  readonly tolerates: 'crashes' | 'lies';
  /** Every row in a table has the same columns. */
  readonly cells: readonly Cell[];
}

interface Size {
  readonly n: number;
  readonly f: number;
  /**
   * Extra `agreement` settings, for algorithms whose round count can't be derived from a per-round contraction factor.
   */
  readonly agreement?: object;
}

/**
 * Settings that keep a run going until the master observes agreement. We use them when there's no contraction factor to
 * derive a round count from.
 */
const UNTIL_NEAR = { stop: 'master', epsilon: '1/16', maxRounds: 60 };

/**
 * The cluster size for each model. We chose sizes at which the averaging rules have different proven factors, so that
 * their results can be told apart.
 */
const SIZES: Readonly<Record<Model, Size>> = {
  'sync-crash': { n: 7, f: 3 },
  'async-crash': { n: 8, f: 3 },
  'sync-byzantine': { n: 10, f: 3 },
  'async-byzantine': { n: 12, f: 2 },
  'sync-omission': { n: 7, f: 3 },
  'sync-mixed': { n: 10, f: 3 },
  'async-witness': { n: 4, f: 1 },
  'sync-gradecast': { n: 7, f: 2 },
  'sync-fca': { n: 7, f: 2 },
  'async-binary': { n: 4, f: 1 },
  'async-delphi': {
    n: 4,
    f: 1,
    agreement: { ...UNTIL_NEAR, delphi: { rho0: '1/4', delta: 1 } },
  },
  'sync-graph': {
    n: 9,
    f: 1,
    agreement: { ...UNTIL_NEAR, topology: { kind: 'chord', offsets: [1, 2, 3, 4] } },
  },
};

const ROUNDS = 4;
const SEED = 1;

/** The message delay for runs with random inputs in asynchronous models. */
const DELAY = { delayMs: { mean: 10 } };

/** The matrix in parts, each of which takes a few seconds at most. */
export const ROW_GROUPS: Readonly<Record<string, () => Promise<readonly Row[]>>> = {
  ...Object.fromEntries(STRATEGY_NAMES.map((name) => [name, () => liarRows(columnsOf('lies'), [name])])),
  'schedulers with Byzantine nodes': () => schedulerRows('lies', columnsOf('lies')),
  'schedulers with crashes': () => schedulerRows('crashes', columnsOf('crashes')),
  crashes: () => crashRows(columnsOf('crashes')),
};

export async function allRows(): Promise<readonly Row[]> {
  return (await inTurn(Object.values(ROW_GROUPS), (rowsOf) => rowsOf())).flat();
}

/**
 * Returns a column for each algorithm that tolerates the given kind of fault, paired with each averaging rule under
 * which it converges.
 */
function columnsOf(tolerates: Row['tolerates']): readonly Column[] {
  return Object.values(ALGORITHMS).flatMap((algorithm) => {
    if ((algorithm.tolerates === 'crashes') !== (tolerates === 'crashes')) return [];
    const { n, f, agreement } = SIZES[algorithm.model];
    return algorithm.rules
      .map((rule): AgreementSetting => ({ model: algorithm.model, rule, n, f }))
      .filter((setting) => agreement !== undefined || compare(algorithm.factor(setting), ONE) < 0)
      .map((setting) => ({ setting, proven: provenOf(setting) }));
  });
}

function provenOf(setting: AgreementSetting): GraphRate | undefined {
  const quiet = { ...stageOf(setting), inputs: drawn(setting), faults: {} };
  return paceOf(planRun(exactExperiment(quiet), SEED).setup.plan);
}

/** Runs every Byzantine strategy against every algorithm that tolerates Byzantine faults. */
function liarRows(columns: readonly Column[], strategies: readonly (typeof STRATEGY_NAMES)[number][]): Promise<readonly Row[]> {
  return inTurn(strategies, async (strategy) => ({
    adversary: strategy,
    tolerates: 'lies' as const,
    cells: await inTurn(columns, (column) =>
      attack(
        column,
        whyStrategyUnusable(strategy, column.setting.model) === undefined && {
          liars: { nodes: column.setting.f, strategy },
        },
      ),
    ),
  }));
}

/** Runs each adversarial scheduler without any faulty nodes. */
function schedulerRows(
  tolerates: Row['tolerates'],
  columns: readonly Column[],
): Promise<readonly Row[]> {
  return inTurn(SCHEDULER_NAMES, async (strategy) => ({
    adversary: strategy,
    tolerates,
    cells: await inTurn(columns, (column) =>
      attack(
        column,
        whySchedulerUnusable(strategy, column.setting.model) === undefined && {
          scheduler: { strategy, ...(strategy === 'slow-node' ? { node: 'n1' } : {}) },
        },
      ),
    ),
  }));
}

/** Runs the crash adversaries against the algorithms that tolerate only crashes. */
async function crashRows(columns: readonly Column[]): Promise<readonly Row[]> {
  const ladder = await inTurn(columns, (column) =>
    attack(
      column,
      column.setting.model === 'sync-crash' && { crash: { ladder: worstLadder(column.setting) } },
    ),
  );
  const atRandom = await inTurn(columns, (column) =>
    attack(column, { crash: { probability: 0.1 } }),
  );
  return [
    { adversary: 'crash-ladder', tolerates: 'crashes', cells: ladder },
    { adversary: 'crashes at random', tolerates: 'crashes', cells: atRandom },
  ];
}

/**
 * Returns how many nodes to crash in each round for the slowest convergence. For `mean`, all f nodes crash in the first
 * round. For the other rules, a single crash slows a round just as much, so we spread the crashes over f rounds.
 */
function worstLadder({ rule, f }: AgreementSetting): readonly number[] {
  return rule === 'mean' ? [f] : Array.from({ length: f }, () => 1);
}

/** @param faults The faults to inject, or false if the adversary doesn't apply to this algorithm. */
async function attack(column: Column, faults: object | false): Promise<Cell> {
  if (faults === false) return { ...column, factor: undefined, sound: true };
  const { setting } = column;
  const stage = { ...stageOf(setting), faults };
  const split = worstInputs(setting);
  const timed = ALGORITHMS[setting.model].timing === 'synchronous';
  const network = timed ? {} : DELAY;
  const runs = await inTurn(
    [
      exactExperiment({ ...stage, inputs: split }),
      exactExperiment({ ...stage, inputs: drawn(setting), network }),
    ],
    (config) => measure(config, SEED),
  );
  return {
    ...column,
    factor: runs.flatMap(({ factors }) => factors).reduce(max, ZERO),
    sound: runs.every(({ verdict }) => verdict === 'pass'),
  };
}

/** The settings that all runs in a column share. */
function stageOf(setting: AgreementSetting): {
  readonly setting: AgreementSetting;
  readonly rounds: number;
  readonly agreement?: object | undefined;
} {
  return { setting, rounds: ROUNDS, agreement: SIZES[setting.model].agreement };
}

/**
 * Picks random inputs from 0, 0.01, ..., 1, or just 0 and 1 for `async-binary`. We use two decimal places to keep the
 * exact fractions short.
 */
function drawn({ model, n }: AgreementSetting): readonly number[] {
  const random = Random.fromSeed(SEED).fork('inputs');
  const steps = model === 'async-binary' ? 1 : 100;
  return Array.from({ length: n }, () => random.integer(steps + 1) / steps);
}

/** Runs the tasks sequentially, because they're CPU-bound. */
async function inTurn<T, R>(items: readonly T[], task: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (const item of items) results.push(await task(item));
  return results;
}
