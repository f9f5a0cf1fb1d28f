/**
 * The results of a run, under the keys that Maelstrom uses, and the checkers that all workloads share: availability,
 * exceptions and statistics.
 */
import type { BigJson, BigJsonObject } from '../json.ts';
import { countInvocations } from './checkers/net.ts';
import type { Session } from './session.ts';
import type { SessionOutcome } from './session-events.ts';
import type { TestSettings } from './settings.ts';
import { worstValidity, type CheckResult, type Validity, float32 } from './verdict.ts';
import type { Workload } from './workloads/workload.ts';
import type { OperationHistory, Op } from './history.ts';
import { jsonListOf, opToJson, textOrJson } from './checkers/values.ts';

/** Runs all checkers on a session that has ended. */
export function judgeTest(
  session: Session,
  settings: TestSettings,
  workload: Workload,
): CheckResult {
  const { history } = session.history;
  const checks = {
    stats: checkStats(history),
    availability: checkAvailability(history, settings.availability),
    net: session.recorder.statistics(countInvocations(history)),
    workload: workload.check(history, settings),
    exceptions: checkExceptions(history),
  };
  const oddities = session.oddities.summary();
  const { validity, error } = judgeOutcome(session.outcome);
  const all = Object.values<CheckResult>(checks).map((check) => check['valid?']);
  return {
    ...checks,
    ...(Object.keys(oddities).length === 0 ? {} : { nodes: oddities }),
    ...error,
    'valid?': overallValidity(validity, worstValidity(all)),
  };
}

/** The verdict of an interrupted run is unknown, even if errors were already found. */
function overallValidity(outcome: Validity, checks: Validity): Validity {
  return outcome === 'unknown' ? 'unknown' : worstValidity([outcome, checks]);
}

function judgeOutcome(outcome: SessionOutcome | undefined): {
  readonly validity: Validity;
  readonly error: Readonly<Record<string, BigJson>>;
} {
  if (outcome?.kind === 'completed') return { validity: true, error: {} };
  if (outcome?.kind === 'broken')
    return { validity: false, error: { error: outcome.reason, 'error-node': outcome.node } };
  return { validity: 'unknown', error: { error: outcome?.reason ?? 'the run did not end' } };
}

/** `total`: all operations; a number: at least that fraction; undefined: no requirement. */
type RequiredAvailability = 'total' | number | undefined;

/**
 * Checks whether enough operations succeeded. `ok-fraction` is the fraction of client invocations that ended with `ok`,
 * or 1 if there were none. Source: Maelstrom, `checker.clj`.
 */
export function checkAvailability(
  history: OperationHistory,
  required: RequiredAvailability,
): CheckResult {
  let invoked = 0;
  let ok = 0;
  for (const { process, type } of history) {
    if (process === 'nemesis') continue;
    if (type === 'invoke') invoked += 1;
    if (type === 'ok') ok += 1;
  }
  const fraction = invoked === 0 ? 1 : ok / invoked;
  const enough = fraction >= (required === 'total' ? 1 : (required ?? 0));
  return { 'valid?': enough, 'ok-fraction': float32(fraction) };
}

/**
 * Lists the causes of indefinite operations by frequency, each with one example. The result is for information only,
 * and always valid. Source: `jepsen.checker/unhandled-exceptions`.
 */
export function checkExceptions(history: OperationHistory): CheckResult {
  const byClass = new Map<string, Op[]>();
  for (const op of history) {
    if (op.process === 'nemesis' || op.type !== 'info' || op.error === undefined) continue;
    const name = classOf(op.error);
    byClass.set(name, [...(byClass.get(name) ?? []), op]);
  }
  if (byClass.size === 0) return { 'valid?': true };
  const exceptions = [...byClass]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .map(([name, [example, ...more]]) => ({
      count: more.length + 1,
      class: name,
      example: example === undefined ? null : opToJson(example),
    }));
  return { 'valid?': true, exceptions };
}

/** The name with which an error begins, such as `timeout`. */
function classOf(error: BigJson): string {
  return textOrJson(jsonListOf(error)[0] ?? error);
}

/** Functions that may always fail: the workload kafka uses them to disturb clients. */
const MAY_ALL_FAIL = new Set(['crash', 'debug-topic-partitions']);

interface Tally {
  ok: number;
  fail: number;
  info: number;
}

/**
 * Counts operations by their result. Source: `jepsen.checker/stats`.
 * Valid if each function has at least one `ok`: a run in which every cas failed proves nothing.
 */
export function checkStats(history: OperationHistory): CheckResult {
  const all: Tally = { ok: 0, fail: 0, info: 0 };
  const byF = new Map<string, Tally>();
  for (const { process, type, f } of history) {
    if (process === 'nemesis' || type === 'invoke') continue;
    const tally = byF.get(f) ?? { ok: 0, fail: 0, info: 0 };
    byF.set(f, tally);
    tally[type] += 1;
    all[type] += 1;
  }
  const sorted = [...byF].toSorted(([a], [b]) => (a < b ? -1 : 1));
  const required = sorted.filter(([f]) => !MAY_ALL_FAIL.has(f));
  return {
    'valid?': worstValidity(required.map(([, { ok }]) => ok > 0)),
    ...countFields(all),
    'by-f': Object.fromEntries(
      sorted.map(([f, tally]) => [
        f,
        { 'valid?': tally.ok > 0 || MAY_ALL_FAIL.has(f), ...countFields(tally) },
      ]),
    ),
  };
}

function countFields({ ok, fail, info }: Tally): BigJsonObject {
  return { count: ok + fail + info, 'ok-count': ok, 'fail-count': fail, 'info-count': info };
}
