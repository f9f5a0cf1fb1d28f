/**
 * Gets each engine's verdicts on generated predicates, and compares them with the results of running the predicates as
 * ordinary JavaScript.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import type { Finding, Verdict } from '../../../pkg/checkers/check.ts';
import { explore, LabError, run, search, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { textMentions } from '../facts.ts';
import { call } from '../processes/tcp-run-command.ts';
import { generateProtocol, moduleOf, type GeneratedProtocol, type Predicate } from './generate.ts';

type Judged = readonly [Predicate, Verdict];

/**
 * Returns verdicts on a protocol's predicates, using `folder` as an empty scratch folder. A `sometimes` condition
 * passes if it's met.
 */
export type Engine = (protocol: GeneratedProtocol, folder: string) => Judged[] | Promise<Judged[]>;

let filesWritten = 0;

function experimentOf(
  protocol: GeneratedProtocol,
  predicates: readonly Predicate[],
  folder: string,
): ExperimentInput {
  const file = join(folder, `protocol-${filesWritten++}.mjs`);
  writeFileSync(file, moduleOf(protocol, predicates));
  const { watch } = protocol;
  return {
    experiment: 'protocol',
    seed: 1,
    protocol: { file, ...(watch && { watch: [...watch] }) },
    nodes: { count: 1 },
  };
}

/** Leaves out the `sometimes` conditions, which only simulation testing and model checking evaluate. */
function withoutSometimes({ predicates }: GeneratedProtocol): Predicate[] {
  return predicates.filter(({ section }) => section !== 'sometimes');
}

function verdictsIn(checks: readonly Finding[], predicates: readonly Predicate[]): Judged[] {
  return predicates.map((predicate) => {
    const finding = checks.find(({ name }) => name === predicate.name);
    if (finding === undefined) throw new Error(`The result has no check ${predicate.name}`);
    return [predicate, finding.verdict];
  });
}

export function singleRun(engine: 'sim' | 'tcp'): Engine {
  return async (protocol, folder) => {
    const predicates = withoutSometimes(protocol);
    const { checks } = await run(experimentOf(protocol, predicates, folder), { engine });
    return verdictsIn(checks, predicates);
  };
}

/** Stores a run in `folder/run`, and rechecks it with `report --check`. */
export const storedRun: Engine = async (protocol, folder) => {
  const predicates = withoutSometimes(protocol);
  const out = join(folder, 'run');
  await run(experimentOf(protocol, predicates, folder), { engine: 'sim', out });
  const { stdout, stderr } = await call('report', [out, '--check', '--json']);
  expect(stdout, stderr).not.to.equal('');
  return verdictsIn(JSON.parse(stdout).checks, predicates);
};

/** Returns the `sometimes` condition that the error names as impossible to evaluate. Rethrows any other error. */
function rejectedBy(error: unknown, predicates: readonly Predicate[]): Predicate {
  const message = error instanceof LabError && error.code === 'ERR_PROTOCOL' ? error.message : '';
  const rejected = predicates.find(
    ({ name, section }) => section === 'sometimes' && textMentions(message, name),
  );
  if (rejected === undefined) throw error;
  return rejected;
}

/**
 * Gets verdicts from simulation testing. Each `search()` call starts a worker thread, which is slow, so we batch the
 * predicates where we can. A search stops at the first failure, so we test only one false invariant or check per
 * protocol.
 */
export const randomSearch: Engine = async (protocol, folder) => {
  const searchWith = (predicates: readonly Predicate[]) =>
    search(experimentOf(protocol, predicates, folder), { runs: 1, jobs: 1, shrink: false });
  const judge = async (predicates: readonly Predicate[]): Promise<Judged[]> => {
    if (predicates.length === 0) return [];
    const { verdict } = await searchWith(predicates);
    return predicates.map((predicate) => [predicate, verdict]);
  };
  const judgeSometimes = async (conditions: readonly Predicate[]): Promise<Judged[]> => {
    if (conditions.length === 0) return [];
    try {
      const { seen } = await searchWith(conditions);
      return conditions.map((condition) => [
        condition,
        seen[condition.name] === 1 ? 'pass' : 'fail',
      ]);
    } catch (error) {
      const rejected = rejectedBy(error, conditions);
      return [
        [rejected, 'unknown'],
        ...(await judgeSometimes(conditions.filter((each) => each !== rejected))),
      ];
    }
  };
  const others = withoutSometimes(protocol);
  return [
    ...(await judge(others.filter(({ holds, group }) => holds && group !== 'exotic'))),
    ...(await judge(others.filter(({ holds, group }) => holds && group === 'exotic'))),
    ...(await judge(others.filter(({ holds }) => !holds).slice(-1))),
    ...(await judgeSometimes(protocol.predicates.filter(({ section }) => section === 'sometimes'))),
  ];
};

/**
 * Gets verdicts from the model checker. It stops at the first violation, so each false predicate is checked separately.
 * The true predicates are checked together, which also reveals any interference between them.
 */
export const modelChecker: Engine = (protocol, folder) => {
  const judge = (predicates: readonly Predicate[]): Judged[] => {
    const { verdict, violation, leftOut } = explore(experimentOf(protocol, predicates, folder));
    if (verdict === 'pass') return predicates.map((predicate) => [predicate, 'pass']);
    const [only, ...others] = predicates;
    if (only === undefined || others.length > 0) {
      // Assign the verdict only to the predicates that the result names, then check the rest again.
      const text = violation?.text ?? leftOut.join(' ');
      const named = predicates.filter(({ name }) => textMentions(text, name));
      if (named.length === 0) return predicates.map((predicate) => [predicate, verdict]);
      const rest = predicates.filter((predicate) => !named.includes(predicate));
      return [...named.map((predicate): Judged => [predicate, verdict]), ...judge(rest)];
    }
    const isUnmet =
      only.section === 'sometimes' && leftOut.some((text) => textMentions(text, only.name));
    return [[only, isUnmet ? 'fail' : verdict]];
  };
  const together = withoutSometimes(protocol).filter(({ holds }) => holds);
  const alone = protocol.predicates.filter((predicate) => !together.includes(predicate));
  return [
    ...judge(together),
    ...alone.flatMap((predicate): Judged[] => {
      try {
        return judge([predicate]);
      } catch (error) {
        return [[rejectedBy(error, [predicate]), 'unknown']];
      }
    }),
  ];
};

export interface Comparison {
  readonly seed: number;
  readonly predicate: Predicate;
  readonly outcome: 'right' | 'unknown' | 'wrong';
}

export async function compareVerdicts(
  engine: Engine,
  seeds: readonly number[],
  newFolder: () => string,
): Promise<Comparison[]> {
  const comparisons: Comparison[] = [];
  for (const seed of seeds) {
    for (const [predicate, verdict] of await engine(generateProtocol(seed), newFolder())) {
      const isRight = verdict === (predicate.holds ? 'pass' : 'fail');
      const outcome = verdict === 'unknown' ? 'unknown' : isRight ? 'right' : 'wrong';
      comparisons.push({ seed, predicate, outcome });
    }
  }
  return comparisons;
}

/**
 * Asserts that no verdict is wrong, that only `exotic` predicates get `unknown`, and that over 75% of verdicts are
 * definite.
 */
export function expectCorrectVerdicts(comparisons: readonly Comparison[]): void {
  const mistakes = comparisons
    .filter(
      ({ outcome, predicate }) =>
        outcome === 'wrong' || (outcome === 'unknown' && predicate.group !== 'exotic'),
    )
    .map(
      ({ seed, outcome, predicate: { section, condition } }) =>
        `seed ${seed}, ${outcome} in ${section}: ${condition}`,
    );
  expect(mistakes).to.deep.equal([]);
  const right = comparisons
    .filter(({ outcome }) => outcome === 'right')
    .map(({ predicate }) => predicate);
  expect(right.length / comparisons.length, 'share of definite verdicts').to.be.above(0.75);
  expect(right.map(({ holds }) => holds)).to.include.members([true, false]);
  expect(right.map(({ group }) => group)).to.include.members(['supported', 'array', 'plain']);
}

export function seedsUpTo(last: number): number[] {
  return Array.from({ length: last }, (_, i) => i + 1);
}
