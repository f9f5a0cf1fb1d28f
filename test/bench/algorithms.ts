/**
 * Measures the cost of each agreement algorithm: wall time per simulated run, virtual time (with delays of up to 20 ms
 * and synchronous rounds of 100 ms), and messages per decision. Inputs span a range of 1, and epsilon is 1/1000. f is
 * as high as the algorithm allows while staying below a third of the nodes, but no faults are injected. Each run uses
 * the number of rounds that's proven to be sufficient.
 *
 * `witnessOverTcp` runs the witness algorithm, which uses reliable broadcast, on 16 processes.
 */
import { ALGORITHMS } from '../../pkg/algorithms/agreement/models/registry.ts';
import type { Algorithm } from '../../pkg/algorithms/agreement/models/algorithm.ts';
import type { Model, AgreementSetting } from '../../pkg/algorithms/agreement/plan.ts';
import { count } from '../../pkg/core/wording.ts';
import { ConfigError } from '../../pkg/core/errors.ts';
import { reportAgreement } from '../../pkg/kinds/agreement/result.ts';
import type { AgreementConfig } from '../../pkg/kinds/agreement/schema.ts';
import { experimentOf, simulate } from '../support/experiments/simulate.ts';
import { runLab, type LabRun } from './lab.ts';
import { median, type Benchmark, type Row } from './measure.ts';
import { planRun } from '../../pkg/lab/planner.ts';

const SIZES = [4, 16, 64, 160];

/** We skip runs that need more messages than this. With 64 nodes, the witness algorithm sends 524,160 per round. */
const MESSAGES_MAX = 2_000_000;

/**
 * Each configuration is rerun until `REPEAT_MS` has elapsed, at most `REPEATS_MAX` times. If its first run takes longer
 * than `REPEAT_MS`, it isn't rerun.
 */
const REPEAT_MS = 300;
const REPEATS_MAX = 20;

/**
 * Extra settings that some models need. With `sync-graph`, the master stops the run, because the proven bound on rounds
 * is higher than any run needs.
 */
const EXTRAS: Partial<Record<Model, object>> = {
  'sync-fca': { arithmetic: 'rational' },
  'async-delphi': { delphi: { rho0: 0.001, delta: 1 } },
  'sync-graph': { topology: 'complete', stop: 'master', maxRounds: 1000 },
};

/**
 * The largest cluster to measure for each model, because larger ones take minutes. Delphi is slow because it runs an
 * agreement for each of many checkpoints.
 */
const LARGEST: Partial<Record<Model, number>> = { 'async-delphi': 64 };

export const algorithms: Benchmark = {
  name: 'simulator: algorithms of agreement',
  run: async () => {
    const rows: Row[] = [];
    for (const algorithm of Object.values(ALGORITHMS)) {
      for (const n of SIZES) rows.push(await rowOf(algorithm, n));
    }
    return rows;
  },
};

async function rowOf(algorithm: Algorithm, n: number): Promise<Row> {
  const f = Math.floor((n - 1) / Math.max(3, algorithm.nodesPerFault('rounds')));
  const setting: AgreementSetting = { model: algorithm.model, rule: algorithm.rules[0], n, f };
  const name = `${setting.model}, ${setting.rule}, n = ${n}, f = ${f}`;
  if (n > (LARGEST[setting.model] ?? n)) return { name, ours: 'not run: it takes minutes' };
  try {
    return { name, ours: await costOf(setting) };
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return { name, ours: `refused: ${error.issues[0]?.message}` };
  }
}

async function costOf(setting: AgreementSetting): Promise<string> {
  const config = experimentOf(fieldsOf(setting));
  const { rounds: planned = 1 } = planRun(config, 1).setup.plan;
  const perRound = ALGORITHMS[setting.model].messagesPerRound(setting);
  if (perRound * planned > MESSAGES_MAX) {
    return `not run: ${perRound.toLocaleString('en')} messages a round, in ${planned} rounds`;
  }
  const begun = performance.now();
  const { virtualMs, rounds, perDecision, wallMs } = await timed(config, 1);
  const times: number[] = [];
  for (let seed = 2; seed < 2 + REPEATS_MAX && performance.now() - begun < REPEAT_MS; seed++) {
    times.push((await timed(config, seed)).wallMs);
  }
  // The first run includes JIT warm-up, so use its time only if there were no other runs.
  const ms = median(times.length === 0 ? [wallMs] : times);
  return (
    `${ms.toPrecision(3)} ms for ${Math.round(virtualMs)} virtual ms, ${count(rounds, 'round')}, ` +
    `${Math.round(perDecision).toLocaleString('en')} messages per decision`
  );
}

function fieldsOf({ model, rule, n, f }: AgreementSetting): object {
  return {
    nodes: { count: n, inputs: inputsOf(model, n) },
    agreement: { model, rule, f, epsilon: 0.001, stop: 'rounds', ...EXTRAS[model] },
    network: { delayMs: { min: 0, max: 20 }, roundMs: 100 },
  };
}

/** Evenly spaced inputs from 0 to 1. The binary model gets only 0 and 1, and exact arithmetic gets fractions. */
function inputsOf(model: Model, n: number): readonly (number | string)[] {
  return Array.from({ length: n }, (_, index) => {
    if (model === 'async-binary') return index % 2;
    return model === 'sync-fca' ? `${index}/${n - 1}` : index / (n - 1);
  });
}

interface Cost {
  /** The time taken to simulate the run and check its results. */
  readonly wallMs: number;
  readonly virtualMs: number;
  readonly rounds: number;
  readonly perDecision: number;
}

/** Times one run. @throws if the run doesn't pass. */
async function timed(config: AgreementConfig, seed: number): Promise<Cost> {
  const before = performance.now();
  const { plan, records, outcome, judgement } = await simulate(config, seed, { fast: true });
  const wallMs = performance.now() - before;
  if (judgement.verdict !== 'pass') throw new Error(`seed ${seed}: ${outcome.cause}`);
  const { nodes, traffic } = reportAgreement(plan.setup.plan, records);
  const decided = nodes.flatMap(({ decision, round }) => (decision === null ? [] : (round ?? 0)));
  return {
    wallMs,
    virtualMs: outcome.runMs,
    rounds: Math.max(0, ...decided),
    perDecision: traffic.sent / decided.length,
  };
}

const TCP_NODES = 16;
const TCP_TARGET_S = 10;
const TCP_RUNS = 3;

export const witnessOverTcp: Benchmark = {
  name: 'witness over TCP',
  run: async () => {
    const runs: LabRun['result'][] = [];
    for (let run = 0; run < TCP_RUNS; run++) runs.push((await runLab(WITNESS)).result);
    const seconds = runs.map(({ timing }) => timing.runMs / 1000);
    const sent = median(runs.map(({ traffic }) => traffic.sent));
    return [
      {
        name: `async-witness, ${TCP_NODES} nodes over TCP, to 1/1000 of the spread (${sent.toLocaleString('en')} messages)`,
        ours: `${median(seconds).toFixed(2)} s`,
        rival: `${TCP_TARGET_S} s`,
        ratios: seconds.map((s) => s / TCP_TARGET_S),
        target: { atMost: 1 },
      },
    ];
  },
};

const WITNESS = {
  experiment: 'agreement',
  nodes: { count: TCP_NODES, inputs: inputsOf('async-witness', TCP_NODES) },
  agreement: { model: 'async-witness', rule: 'midpoint', f: 5, epsilon: 0.001, stop: 'rounds' },
};
