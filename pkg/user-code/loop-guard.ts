/**
 * Aborts user code that never returns, and finds the line of its loop. Node can stop JavaScript after a timeout, but
 * does not report where it was. So an aborted step runs once more under the profiler.
 */
import { Session, type Profiler } from 'node:inspector';
import { createContext, Script } from 'node:vm';
import { errorCode } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { Fact } from '../core/process.ts';
import { userCodeTimeouts, TimeLimitError, extendedLimit } from './timeouts.ts';

/**
 * Runs a task that may be repeated, with a time limit that starts again if the process hardly ran.
 * @throws {TimeLimitError}
 */
export function runWithTimeLimit<T>(task: () => T, limitMs = userCodeTimeouts.stepMs): T {
  try {
    return runOnce(task, limitMs);
  } catch (error) {
    const longer = extendedLimit(error, limitMs);
    if (longer === undefined) throw error;
    return runWithTimeLimit(task, longer);
  }
}

const holder: { call: () => void } = { call: () => undefined };
const context = createContext(holder);
const CALL = new Script('call()');

/**
 * Runs a task with a time limit. A call costs about 50 us, so the simulator wraps many steps in one call; only
 * real-time nodes wrap each step.
 * @throws {TimeLimitError} when the time is over. No more of the task runs, not even its `finally` blocks.
 */
export function runOnce<T>(task: () => T, timeout: number): T {
  const began = process.cpuUsage();
  let result: { readonly value: T } | undefined;
  const before = holder.call;
  holder.call = () => {
    result = { value: task() };
  };
  try {
    CALL.runInContext(context, { timeout: Math.ceil(timeout) });
  } catch (error) {
    if (errorCode(error) !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    const { user, system } = process.cpuUsage(began);
    throw new TimeLimitError((user + system) / 1000);
  } finally {
    holder.call = before;
  }
  if (result === undefined) throw new TimeLimitError(Infinity);
  return result.value;
}

/** After this many ms, a batch of calls takes no more items. */
const BATCH_MS = 20;

/**
 * Visits items in order until a visit returns something. Many visits share one time limit, which keeps them cheap, and
 * the limit starts again with each batch, so that a long list is not taken for a loop without end.
 * A visit that was aborted while the process was starved is repeated.
 * @throws {TimeLimitError} when a visit does not return.
 */
export function findWithTimeLimit<T, R>(
  items: readonly T[],
  visit: (item: T) => R | undefined,
): R | undefined {
  const rest = items.values();
  let next = rest.next();
  let found: R | undefined;
  const isOver = (): boolean => next.done === true || found !== undefined;
  const batch = (): void => {
    const endsAt = performance.now() + BATCH_MS;
    while (next.done !== true && found === undefined && performance.now() < endsAt) {
      found = visit(next.value);
      next = rest.next();
    }
  };
  while (!isOver()) runWithTimeLimit(batch);
  return found;
}

/**
 * Fails the node whose step did not return.
 * @returns the node, and the fact that reports the failure.
 */
type AbortStep = () => { readonly node: NodeId; readonly fact: Fact };

/** Aborts the step that is running; undefined between steps. */
let abortCurrentStep: AbortStep | undefined;

/** Runs a step of a node, and registers how `runGuarded` can abort it. */
export function runAbortableStep(abort: AbortStep, step: () => void): void {
  abortCurrentStep = abort;
  step();
  abortCurrentStep = undefined;
}

/**
 * Runs a batch of steps under one time limit, and aborts the step that does not return.
 * @returns the node whose step was aborted and a fact that reports it; undefined if all steps returned.
 * @throws {TimeLimitError} if the process hardly ran. The run must begin again, with the `extendedLimit`.
 */
export function runGuarded(steps: () => void, limitMs: number): ReturnType<AbortStep> | undefined {
  try {
    runOnce(steps, limitMs);
    return undefined;
  } catch (error) {
    const abort = abortCurrentStep;
    abortCurrentStep = undefined;
    const isLoop = error instanceof TimeLimitError && extendedLimit(error, limitMs) === undefined;
    if (!isLoop || abort === undefined) throw error;
    return abort();
  }
}

/** How long the second attempt is profiled, in ms. */
const PROFILE_MS = 500;

/**
 * Runs a task that did not return once more, under the sampling profiler.
 * @returns the line of `file`, counted from 1, in which the task spends most time; undefined if there are no samples.
 */
export function findLoopLine(task: () => unknown, file: string): number | undefined {
  const session = new Session();
  session.connect();
  session.post('Profiler.enable');
  session.post('Profiler.start');
  try {
    runOnce(task, PROFILE_MS);
  } catch {
    // The task is expected to time out again.
  }
  let profile: Profiler.Profile | undefined;
  // The session belongs to this thread, so the answer is here when `post` returns.
  session.post('Profiler.stop', (_, answer) => {
    profile = answer?.profile;
  });
  session.disconnect();
  const ticks = (profile?.nodes ?? [])
    .filter(({ callFrame }) => callFrame.url === file)
    .flatMap(({ positionTicks }) => positionTicks ?? []);
  return ticks.toSorted((a, b) => b.ticks - a.ticks)[0]?.line;
}
