/**
 * Builds a run's results using Maelstrom's keys, and defines the checkers that all workloads share: availability,
 * exceptions, and statistics.
 */
import type { BigJsonObject } from '../json.ts';
import { countInvocations } from './checkers/net.ts';
import type { Session } from './session.ts';
import type { SessionOutcome } from './session-events.ts';
import type { TestSettings } from './settings.ts';
import { worstValidity, type CheckResult, type Validity, float32 } from './verdict.ts';
import type { Workload } from './workloads/workload.ts';
import type { OperationHistory, Op, OpType } from './history.ts';
import { jsonListOf, opToJson, textOrJson } from './checkers/values.ts';
import { groupBy } from '../../core/maps.ts';

/** Runs all checkers on a session that has ended. */
export function checkTest(
  session: Session,
  settings: TestSettings,
  workload: Workload,
): CheckResult {
  const { history } = session.history;
  const checks = {
    stats: checkStats(history, workload.mayRejectAll),
    availability: checkAvailability(history, settings.availability),
    net: session.recorder.statistics(countInvocations(history)),
    workload: workload.check(history, settings),
    exceptions: checkExceptions(history),
  };
  const oddities = session.oddities.summary();
  const all = Object.values<CheckResult>(checks).map((check) => check['valid?']);
  return {
    ...checks,
    ...(Object.keys(oddities).length === 0 ? {} : { nodes: oddities }),
    ...verdictForOutcome(session.outcome, worstValidity(all)),
  };
}

/** An interrupted run gets an `unknown` verdict, even if the checkers have already found errors. */
function verdictForOutcome(outcome: SessionOutcome | undefined, ofChecks: Validity): CheckResult {
  if (outcome?.kind === 'completed') return { 'valid?': ofChecks };
  if (outcome?.kind === 'broken')
    return { error: outcome.reason, 'error-node': outcome.node, 'valid?': false };
  return { error: outcome?.reason ?? "the run didn't finish", 'valid?': 'unknown' };
}

/**
 * Checks whether enough operations succeeded. `ok-fraction` is the fraction of client invocations that ended with `ok`,
 * or 1 if there were none. Source: Maelstrom, `checker.clj`.
 */
export function checkAvailability(
  history: OperationHistory,
  required: TestSettings['availability'],
): CheckResult {
  const invoked = countInvocations(history);
  const ok = history.filter(({ process, type }) => process !== 'nemesis' && type === 'ok').length;
  const fraction = invoked === 0 ? 1 : ok / invoked;
  const enough = fraction >= (required === 'total' ? 1 : (required ?? 0));
  return { 'valid?': enough, 'ok-fraction': float32(fraction) };
}

/**
 * Lists the errors that left an operation's outcome unknown, most frequent first, with one example of each. The list is
 * only informational, so this check always passes. Source: `jepsen.checker/unhandled-exceptions`.
 */
export function checkExceptions(history: OperationHistory): CheckResult {
  const indefinite = history.filter(
    ({ process, type, error }) => process !== 'nemesis' && type === 'info' && error !== undefined,
  );
  if (indefinite.length === 0) return { 'valid?': true };
  const exceptions = [...groupBy(indefinite, classOf)]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .map(([name, ops]) => ({ count: ops.length, class: name, example: opToJson(ops[0]) }));
  return { 'valid?': true, exceptions };
}

/** Returns the name of an operation's error, such as `timeout`. */
function classOf({ error }: Op): string {
  return textOrJson(jsonListOf(error)[0] ?? error);
}

/** Operations that never have to succeed, because the `kafka` workload only uses them to disrupt clients. */
const MAY_ALL_FAIL = new Set(['crash', 'debug-topic-partitions']);

/**
 * Counts operations by result. Each type of operation must succeed at least once. For example, a run in which every
 * `cas` failed proves nothing about `cas`. Source: `jepsen.checker/stats`.
 */
export function checkStats(
  history: OperationHistory,
  mayRejectAll?: Workload['mayRejectAll'],
): CheckResult {
  const all = history.filter(({ process, type }) => process !== 'nemesis' && type !== 'invoke');
  const byF = [...groupBy(all, ({ f }) => f)]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([f, ops]) => {
      const isValid = MAY_ALL_FAIL.has(f) || ops.some(({ type }) => type === 'ok');
      const validity: Validity = isValid || (mayRejectAll?.(f, history) === true && 'unknown');
      return [f, { 'valid?': validity, ...countFields(ops) }] as const;
    });
  return {
    'valid?': worstValidity(byF.map(([, result]) => result['valid?'])),
    ...countFields(all),
    'by-f': Object.fromEntries(byF),
  };
}

function countFields(ops: readonly Op[]): BigJsonObject {
  const count = (type: OpType): number => ops.filter((op) => op.type === type).length;
  return {
    count: ops.length,
    'ok-count': count('ok'),
    'fail-count': count('fail'),
    'info-count': count('info'),
  };
}
