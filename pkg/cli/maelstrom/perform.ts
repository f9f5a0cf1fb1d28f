/** What `test` and `challenge` share: one run, shown while it goes on, and kept in its folder. */
import { createLogUpdate } from 'log-update';
import { type JsonObject, jsonText } from '../../maelstrom/json.ts';
import { blame } from '../../maelstrom/workbench/report/blame.ts';
import { runTest } from '../../maelstrom/workbench/run.ts';
import { lowRateWarning } from '../../maelstrom/workbench/report/pace.ts';
import type { TestSettings } from '../../maelstrom/workbench/settings.ts';
import { StoreFolder } from '../../maelstrom/workbench/store.ts';
import type { CheckResult } from '../../maelstrom/workbench/verdict.ts';
import type { Workload } from '../../maelstrom/workbench/workloads/workload.ts';
import type { Oddity } from '../../maelstrom/workbench/oddities.ts';
import type { JournalEvent } from '../../maelstrom/workbench/journal.ts';
import type { Session } from '../../maelstrom/workbench/session.ts';
import type { SessionPhase, SessionObserver } from '../../maelstrom/workbench/session-events.ts';
import { canRedraw } from '../view/terminal.ts';

export interface StoredTestOptions {
  readonly settings: TestSettings;
  readonly workload: Workload;
  /** Canonical path of the program, and its arguments. */
  readonly bin: string;
  readonly args: readonly string[];
  readonly out: string | undefined;
  readonly logStderr: boolean;
  /** Whether `jepsen.log` is written as JSON. */
  readonly logJson: boolean;
  readonly logNetSend: boolean;
  readonly logNetRecv: boolean;
  /** Where progress is shown. */
  readonly screen: NodeJS.WriteStream;
  readonly signal: AbortSignal;
}

export interface StoredTest {
  readonly results: CheckResult;
  readonly folder: string;
  /** The path of its page, if it could be written. */
  readonly report: string | undefined;
  /** What went wrong, in sentences. */
  readonly problems: readonly string[];
  /** A warning if the rate of operations was lower than requested. */
  readonly rateWarning: string | undefined;
}

export async function runAndStoreTest(options: StoredTestOptions): Promise<StoredTest> {
  const { settings, workload, bin, args, screen, signal } = options;
  const startedAt = new Date();
  const folder = StoreFolder.create(workload.name, options.out, startedAt);
  const progress = new SessionProgress({ ...options, out: screen });
  try {
    const { session, results: judged } = await runTest({
      settings,
      workload,
      bin,
      args,
      logs: folder.logs,
      signal,
      observer: progress,
      onSession: (started) => progress.watch(started),
      onDiagnosticLine: (node, line) => {
        if (options.logStderr) progress.print(`${node} ${line}`);
      },
    });
    const results = { ...judged, seed: settings.seed };
    const { history } = session.history;
    const journal = session.recorder.journal();
    // Imported late, so that the report's code does not delay the start of the nodes.
    const { writeTestReport } = await import('../../maelstrom/workbench/report/write.ts');
    const finished = {
      workload: workload.name,
      options: { ...settingsToJson(settings), bin, args },
      log: { startedAt, concurrency: settings.concurrency, json: options.logJson },
      history,
      journal,
      results,
    };
    writeTestReport(folder.path, finished);
    folder.linkLatest();
    const problems = blame(workload.name, history, journal, results);
    const [{ keepReport }, { pageOfRun }] = await Promise.all([
      import('../report.ts'),
      import('../../maelstrom/workbench/report/page.ts'),
    ]);
    const report = await keepReport(folder.path, () =>
      pageOfRun({ run: finished, problems, nodes: settings.nodes.length, seed: settings.seed }),
    );
    return {
      results,
      folder: folder.path,
      report,
      problems,
      rateWarning: lowRateWarning(history, settings),
    };
  } finally {
    progress.end();
  }
}

/** The settings as the record of the run shows them. */
function settingsToJson({ availability, ...settings }: TestSettings): JsonObject {
  return { ...settings, latency: { ...settings.latency }, availability: availability ?? null };
}

export interface ProgressOptions {
  readonly out: NodeJS.WriteStream;
  readonly logNetSend: boolean;
  readonly logNetRecv: boolean;
}

/** Time between two redraws, and between two plain lines, in milliseconds. */
const REDRAW_MS = 100;
const LINE_MS = 5000;
const MS_PER_SECOND = 1000;

const PHASE_LABELS: Readonly<Record<SessionPhase, string>> = {
  starting: 'starting the nodes',
  running: 'running',
  recovering: 'waiting for recovery',
  finishing: 'final operations',
  ended: 'ended',
};

/** Shows a run while it goes on: one line that is redrawn on a terminal, a few plain ones elsewhere. */
class SessionProgress implements SessionObserver {
  readonly #options: ProgressOptions;
  readonly #update: ReturnType<typeof createLogUpdate> | undefined;
  readonly #timer: NodeJS.Timeout;
  #session: Session | undefined;

  constructor(options: ProgressOptions) {
    this.#options = options;
    const terminal = canRedraw(options.out);
    this.#update = terminal ? createLogUpdate(options.out) : undefined;
    this.#timer = setInterval(() => this.#tick(), terminal ? REDRAW_MS : LINE_MS);
  }

  watch(session: Session): void {
    this.#session = session;
  }

  phase(phase: SessionPhase): void {
    if (phase === 'ended' || phase === 'running') return;
    this.print(PHASE_LABELS[phase]);
  }

  fault(f: string, value: string): void {
    this.print(value === 'null' ? f : `${f} ${value}`);
  }

  oddity(node: string, kind: Oddity, example: string): void {
    this.print(`${node} ${kind}, ${example}`);
  }

  message({ kind, message }: JournalEvent): void {
    const wanted =
      (kind === 'send' && this.#options.logNetSend) ||
      (kind === 'recv' && this.#options.logNetRecv);
    if (wanted) this.print(`${kind} ${jsonText(message)}`);
  }

  /** Prints a line that is not redrawn. */
  print(line: string): void {
    const text = `${this.#clock()} ${line}\n`;
    if (this.#update === undefined) {
      this.#options.out.write(text);
      return;
    }
    this.#update.clear();
    this.#options.out.write(text);
    this.#tick();
  }

  /** May be called more than once. */
  end(): void {
    clearInterval(this.#timer);
    this.#update?.clear();
  }

  #tick(): void {
    if (this.#session === undefined) return;
    if (this.#update === undefined) this.print(this.#status(this.#session));
    else this.#update(`${this.#clock()} ${this.#status(this.#session)}`);
  }

  #status({ history, recorder, phase, scheduler }: Session): string {
    const rate = (history.invoked / Math.max(1, scheduler.now)) * MS_PER_SECOND;
    return [
      PHASE_LABELS[phase],
      `${history.invoked} operations (${rate.toFixed(1)}/s)`,
      `${history.ok} ok`,
      `${recorder.messages} messages`,
    ].join(', ');
  }

  #clock(): string {
    const seconds = (this.#session?.scheduler.now ?? 0) / MS_PER_SECOND;
    return `${seconds.toFixed(1).padStart(6)} s`;
  }
}
