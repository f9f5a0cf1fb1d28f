/** Correct runs, one for each kind of algorithm, that serve as starting points for testing the checks. */
import { expect } from 'chai';
import { it } from 'mocha';
import type { AgreementPlan } from '../../../pkg/algorithms/agreement/plan.ts';
import type { Finding, Verdict } from '../../../pkg/checkers/check.ts';
import { millis, nodeId } from '../../../pkg/core/ids.ts';
import type { Random } from '../../../pkg/core/random.ts';
import type { LinkRule } from '../../../pkg/faults/link-rules.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { detailsOf, expectMentions, type Mention } from '../facts.ts';
import { topologyPlanFields } from '../graphs.ts';
import { memoryRun, type Link, type MemoryRunOptions } from '../experiments/memory-run.ts';
import { planOf } from './plans.ts';
import { judgeAgreement } from '../judge-agreement.ts';

export interface Scenario {
  readonly plan: AgreementPlan;
  readonly records: readonly TraceRecord[];
}

const INPUTS = [0.3, 0.4, 0.5, 0.9, 0.1, 0.75, 0.2];
const [N2, N5, N6, N7] = ['n2', 'n5', 'n6', 'n7'].map(nodeId) as [never, never, never, never];

/**
 * Delays each message by up to 20 ms, using one random number per message. We don't use the delays in `faults/`,
 * because about a hundred tests depend on this exact random sequence.
 */
function delays({ from, to }: Link, random: Random): readonly LinkRule[] {
  const stream = random.fork(`link:${from}>${to}`).fork('delay');
  return [{ apply: (copies) => copies.map((hold) => millis(hold + stream.uniform(0, 20))) }];
}

export function scenario(options: Omit<MemoryRunOptions, 'seed'> & { seed?: number }): Scenario {
  return { plan: options.plan, records: memoryRun({ seed: 7, rules: delays, ...options }).records };
}

/** async-crash with the select rule. n2 crashes in round 1 and n5 in round 3, and the others decide in round 4. */
export const asyncCrash: Scenario = scenario({
  plan: planOf({
    inputs: INPUTS,
    f: 2,
    crashes: [
      { node: N2, afterSends: 9 },
      { node: N5, afterSends: 20 },
    ],
  }),
});

/** Like `asyncCrash`, but with exact fractions, no crashes, and a fixed number of rounds. */
export const exactRounds: Scenario = scenario({
  plan: planOf({ inputs: INPUTS, f: 2, arithmetic: 'rational', stop: 'rounds' }),
});

/** Each node estimates on its own when to halt. Nodes that haven't heard from n7 halt several rounds earlier. */
export const localHalts: Scenario = scenario({
  plan: planOf({
    inputs: [...INPUTS.slice(0, 6), 40],
    rule: 'mean',
    f: 2,
    arithmetic: 'rational',
    stop: 'local',
  }),
});

/** sync-crash with the mean rule and exact fractions, for three rounds. n2 crashes in round 0. */
export const syncCrash: Scenario = scenario({
  plan: planOf({
    inputs: INPUTS,
    model: 'sync-crash',
    rule: 'mean',
    f: 2,
    stop: 'rounds',
    arithmetic: 'rational',
    crashes: [{ node: N2, afterSends: 3 }],
  }),
});

/**
 * sync-byzantine with the midpoint rule. n6 and n7 are Byzantine, and their inputs are far outside the honest range.
 */
export const syncByzantine: Scenario = scenario({
  plan: planOf({
    inputs: [...INPUTS.slice(0, 5), 50, -50],
    model: 'sync-byzantine',
    rule: 'midpoint',
    f: 2,
    liars: [N6, N7],
  }),
});

/** sync-byzantine with a silent Byzantine node, so each node substitutes its own value for the missing one. */
export const silentByzantine: Scenario = scenario({
  strategy: 'silent',
  plan: planOf({ inputs: INPUTS, model: 'sync-byzantine', rule: 'mean', f: 2, liars: [N7] }),
});

/** sync-graph with the iabc rule, on a graph in which each node sends to the next three. n7 is Byzantine. */
export const graphRounds: Scenario = scenario({
  plan: planOf({
    inputs: INPUTS,
    model: 'sync-graph',
    ...topologyPlanFields({ kind: 'chord', offsets: [1, 2, 3] }, 7, 1),
    rule: 'iabc',
    f: 1,
    arithmetic: 'rational',
    liars: [N7],
  }),
});

/**
 * async-binary, where n7 is Byzantine. Every node ends round 0 holding both 0 and 1, and ends each later round holding
 * a single value.
 */
export const binaryRounds: Scenario = scenario({
  plan: planOf({
    inputs: [0, 1, 0, 1, 0, 1, 0],
    model: 'async-binary',
    rule: 'midpoint',
    f: 2,
    arithmetic: 'rational',
    stop: 'rounds',
    liars: [N7],
  }),
});

/** sync-fca, where n6 and n7 are Byzantine and the honest inputs are up to 0.8 apart. */
export const fcaRounds: Scenario = scenario({
  strategy: 'random',
  plan: planOf({
    inputs: INPUTS,
    model: 'sync-fca',
    rule: 'mean',
    f: 2,
    arithmetic: 'rational',
    delta: '4/5',
    stop: 'rounds',
    rounds: 9,
    liars: [N6, N7],
  }),
});

/** async-delphi, where n7 is Byzantine and the inputs are up to 0.8 apart. */
export const delphiRounds: Scenario = scenario({
  strategy: 'split-brain',
  plan: planOf({
    inputs: INPUTS,
    model: 'async-delphi',
    rule: 'mean',
    f: 2,
    arithmetic: 'rational',
    delphi: { rho0: '1/4', delta: 1 },
    stop: 'rounds',
    rounds: 6,
    liars: [N7],
  }),
});

export const PASSING_SCENARIOS: Readonly<Record<string, Scenario>> = {
  asyncCrash,
  exactRounds,
  localHalts,
  syncCrash,
  syncByzantine,
  silentLiar: silentByzantine,
  graphRounds,
  binaryRounds,
  fcaRounds,
  delphiRounds,
};

/** Returns the named check's finding for a trace. */
export function finding(name: string, plan: AgreementPlan, records: readonly TraceRecord[]) {
  const found: Finding | undefined = judgeAgreement(plan, records).checks.find(
    (check) => check.name === name,
  );
  if (found === undefined) throw new Error(`no check ${name}`);
  return found;
}

const VERBS = { pass: 'passes', fail: 'fails', unknown: 'is inconclusive' } as const;

export interface Case {
  /** Completes the sentence "<check> fails when ...". */
  readonly name: string;
  readonly from: Scenario;
  /** Corrupts the trace. If omitted, the trace is checked unchanged. */
  readonly doctor?: (records: readonly TraceRecord[]) => readonly TraceRecord[];
  readonly plan?: Partial<AgreementPlan>;
  /** The names and numbers that the finding must mention. Omit this if the verdict is enough. */
  readonly tells?: readonly Mention[];
}

/** Declares one test per case, which asserts that the check gives this verdict and mentions the expected evidence. */
export function itJudges(check: string, verdict: Verdict, cases: readonly Case[]): void {
  for (const { name, from, doctor, plan, tells } of cases) {
    it(`${VERBS[verdict]} when ${name}`, () => {
      const records = doctor?.(from.records) ?? from.records;
      const found = finding(check, { ...from.plan, ...plan }, records);
      expect(found.verdict, found.detail).to.equal(verdict);
      if (tells !== undefined) expectMentions(detailsOf(found), ...tells);
    });
  }
}
