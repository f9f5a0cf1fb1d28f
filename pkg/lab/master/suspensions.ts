/**
 * Detects when the whole run is suspended, such as after Ctrl-Z or while a laptop sleeps. The heartbeat can't detect a
 * suspension because the master stops too. Meanwhile, deadlines and the planned end time still follow the clock.
 */
import { millis } from '../../core/ids.ts';
import type { Clock } from '../../host/transport.ts';

const TICK_MS = millis(100);

/** After SIGCONT, we know that the process was stopped, so even a short gap counts. */
const STOP_MIN_MS = 200;

/** No signal reports system sleep. We detect it as a long gap in which, unlike a busy master, we used almost no CPU. */
const SLEEP = { minMs: 2500, cpuShareMax: 0.02 };

/** Information from the operating system about the master's process. */
export interface ProcessMonitor {
  readonly cpuMs: () => number;
  /** Calls the listener whenever the process resumes after being stopped. Returns a function that removes it. */
  readonly onContinue: (listener: () => void) => () => void;
}

export const OWN_PROCESS: ProcessMonitor = {
  cpuMs: () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  },
  onContinue: (listener) => {
    process.on('SIGCONT', listener);
    return () => void process.off('SIGCONT', listener);
  },
};

/** Reports the length of each suspension when it ends. Returns a function that checks once more and stops watching. */
export function watchSuspensions(
  run: { readonly clock: Clock; readonly wallMs: number },
  { cpuMs, onContinue }: ProcessMonitor,
  report: (ms: number) => void,
): () => void {
  let last = { at: run.wallMs, cpuMs: cpuMs() };
  /** The last gap that didn't look like sleep. Timers run before signal handlers, so a SIGCONT may still follow. */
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
