/** Runs a session with real programs, in real time. */
import { setImmediate } from 'node:timers/promises';
import { judgeTest } from './results.ts';
import { NodeProcesses } from './processes/node-processes.ts';
import { Session } from './session.ts';
import type { SessionObserver } from './session-events.ts';
import type { TestSettings } from './settings.ts';
import type { CheckResult } from './verdict.ts';
import type { Workload } from './workloads/workload.ts';

export interface TestRunOptions {
  readonly settings: TestSettings;
  readonly workload: Workload;
  /** The canonical path of the program, and its arguments. */
  readonly bin: string;
  readonly args: readonly string[];
  /** The folder for the output of nodes on stderr. */
  readonly logs: string;
  readonly observer: SessionObserver;
  readonly onDiagnosticLine: (node: string, line: string) => void;
  /** Called as soon as the session exists. */
  readonly onSession: (session: Session) => void;
  /** Aborted, with a sentence as its reason, when the run has to end now. */
  readonly signal: AbortSignal;
}

export interface TestOutcome {
  readonly session: Session;
  readonly results: CheckResult;
}

/**
 * How far the time that a task sees may lag behind the clock. So after a pause of the machine, missed operations are
 * not made up by a burst.
 */
const LATE_MS = 10;

/** The longest and the shortest wait between two ticks. */
const WAIT_MAX_MS = 60_000;
const WAIT_MIN_MS = 1;

/** Drives a session and its processes with the real clock. No process is left afterwards. */
export async function runTest(options: TestRunOptions): Promise<TestOutcome> {
  const { settings, workload, observer, signal } = options;
  const startedAt = performance.now();
  const nowMs = (): number => performance.now() - startedAt;
  let timer: NodeJS.Timeout | undefined;
  let wake: (() => void) | undefined;
  /** Runs the tasks that are due. Once the session has ended, the remaining tasks are dropped. */
  const catchUp = (): void => {
    if (session.outcome === undefined) session.scheduler.advance(nowMs(), LATE_MS);
  };
  const nodes = new NodeProcesses({
    ...options,
    onLine: (node, line) => {
      catchUp();
      session.fromNode(node, line);
      wake?.();
    },
    onFailure: (node, reason) => {
      session.nodeFailed(node, reason);
      wake?.();
    },
  });
  const session = new Session({ settings, workload, port: nodes, observer });
  options.onSession(session);
  const interrupt = (): void => {
    session.interrupt(String(signal.reason));
    wake?.();
  };
  signal.addEventListener('abort', interrupt);
  try {
    if (signal.aborted) interrupt();
    session.start();
    for (;;) {
      catchUp();
      nodes.flush();
      if (session.outcome !== undefined) break;
      const waitMs = Math.ceil(session.scheduler.nextAt - nowMs());
      await new Promise<void>((resolve) => {
        wake = resolve;
        timer = setTimeout(resolve, Math.min(WAIT_MAX_MS, Math.max(WAIT_MIN_MS, waitMs)));
      });
      clearTimeout(timer);
      // Handle all events that have already arrived, so that messages to one node are written together.
      await setImmediate();
    }
  } finally {
    signal.removeEventListener('abort', interrupt);
    await nodes.end();
  }
  return { session, results: judgeTest(session, settings, workload) };
}
