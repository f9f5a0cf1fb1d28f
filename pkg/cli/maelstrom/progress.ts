/** Shows a run's progress as a live status line on a terminal, or as periodic log lines otherwise. */
import { createLogUpdate } from 'log-update';
import { jsonText } from '../../maelstrom/json.ts';
import type { ProtocolWarning } from '../../maelstrom/workbench/protocol-warnings.ts';
import type { JournalEvent } from '../../maelstrom/workbench/journal.ts';
import type { Session } from '../../maelstrom/workbench/session.ts';
import type { SessionPhase, SessionObserver } from '../../maelstrom/workbench/session-events.ts';
import { canRedraw } from '../view/terminal.ts';

interface ProgressOptions {
  readonly out: NodeJS.WriteStream;
  readonly logNetSend?: boolean;
  readonly logNetRecv?: boolean;
}

/** How often to redraw the status on a terminal, and how often to print it to a file or pipe. */
const REDRAW_MS = 100;
const LINE_MS = 5000;
const MS_PER_SECOND = 1000;

const PHASE_LABELS: Readonly<Record<SessionPhase, string>> = {
  starting: 'Starting nodes',
  running: 'Running',
  recovering: 'Waiting for recovery',
  finishing: 'Running final operations',
  ended: 'Finished',
};

export class SessionProgress implements SessionObserver {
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

  oddity(node: string, kind: ProtocolWarning, example: string): void {
    this.print(`${node} ${kind}, ${example}`);
  }

  message({ kind, message }: JournalEvent): void {
    const wanted =
      (kind === 'send' && this.#options.logNetSend) ||
      (kind === 'recv' && this.#options.logNetRecv);
    if (wanted) this.print(`${kind} ${jsonText(message)}`);
  }

  /** Prints a permanent line above the status line. */
  print(line: string): void {
    this.#update?.clear();
    this.#options.out.write(`${this.#clock()} ${line}\n`);
    if (this.#update !== undefined) this.#tick();
  }

  /** Stops showing progress. Safe to call more than once. */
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
