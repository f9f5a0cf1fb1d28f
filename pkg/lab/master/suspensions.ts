/**
 * Detects when the whole run is suspended, such as after Ctrl-Z or while a laptop sleeps. This matters because
 * deadlines still expire during a suspension. The heartbeat can't detect one, because the master stops too.
 * A suspended run continues afterward, but its verdict is `unknown` unless a safety check fails (`checkers/timing.ts`).
 */
import { millis } from '../../core/ids.ts';
import type { Clock } from '../../host/transport.ts';

const TICK_MS = millis(100);

/** The shortest gap to report after SIGCONT. It can be short, because the signal proves that we were stopped. */
const STOP_MIN_MS = 200;

/** No signal reports system sleep, so we look for a long gap with almost no CPU use. A busy master would use CPU. */
const SLEEP = { minMs: 2500, cpuShareMax: 0.02 };

/** Information from the operating system about the master's process. */
export interface ProcessMonitor {
  readonly cpuMs: () => number;
  /** Adds a listener for when the process resumes after being stopped. Returns a function that removes the listener. */
  readonly onContinue: (listener: () => void) => () => void;
}

/** Concurrent runs share one signal handler, because Node.js warns about a leak if there are more than ten. */
const continueListeners = new Set<() => void>();

function onContinueSignal(): void {
  for (const listener of continueListeners) listener();
}

export const OWN_PROCESS: ProcessMonitor = {
  cpuMs: () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  },
  onContinue: (listener) => {
    if (continueListeners.size === 0) process.on('SIGCONT', onContinueSignal);
    continueListeners.add(listener);
    return () => {
      continueListeners.delete(listener);
      if (continueListeners.size === 0) process.off('SIGCONT', onContinueSignal);
    };
  },
};

/** Calls `report` with the length of each suspension. The returned function does a final check and stops watching. */
export function watchSuspensions(
  run: { readonly clock: Clock; readonly wallMs: number },
  { cpuMs, onContinue }: ProcessMonitor,
  report: (ms: number) => void,
): () => void {
  let last = { at: run.wallMs, cpuMs: cpuMs() };
  /** The last gap that didn't look like sleep. We save it in case a SIGCONT follows, since timers run first. */
  let unexplainedMs = 0;
  const check = (): void => {
    const now = { at: run.wallMs, cpuMs: cpuMs() };
    const gapMs = now.at - last.at;
    if (gapMs >= SLEEP.minMs && now.cpuMs - last.cpuMs <= SLEEP.cpuShareMax * gapMs) report(gapMs);
    else if (gapMs >= TICK_MS) unexplainedMs = gapMs;
    last = now;
  };
  const tick = (): (() => void) =>
    run.clock.after(TICK_MS, () => {
      unexplainedMs = 0;
      check();
      cancelTick = tick();
    });
  let cancelTick = tick();
  const removeListener = onContinue(() => {
    check();
    if (unexplainedMs >= STOP_MIN_MS) report(unexplainedMs);
    unexplainedMs = 0;
  });
  return () => {
    check();
    cancelTick();
    removeListener();
  };
}
