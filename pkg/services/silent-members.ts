/**
 * Tracks members that do not answer, although nothing proves that their process is dead. A process that is busy
 * computing is as silent as one that hangs, and computing is what nodes are for. So these members stay in their
 * groups until they have been silent for a long time. Any message from them counts as a sign of life.
 */
import { millis, type NodeId } from '../core/ids.ts';
import { setBounded } from '../core/maps.ts';
import type { ServiceProcess } from './service-process.ts';

/** How long a process may stay silent after it was first missed, before it counts as dead. */
const SILENCE_MS = 10_000;

/** The number of silent members remembered. */
const SILENT_MAX = 16_384;

export class SilentMembers {
  readonly #process: ServiceProcess;
  readonly #onTimeout: (id: NodeId) => void;
  readonly #silent = new Map<NodeId, true>();

  /** @param onTimeout Called when a member counts as dead. `has` stays true, in case it sends a message after all. */
  constructor(process: ServiceProcess, onTimeout: (id: NodeId) => void) {
    this.#process = process;
    this.#onTimeout = onTimeout;
  }

  has(id: NodeId): boolean {
    return this.#silent.size > 0 && this.#silent.has(id);
  }

  /**
   * Starts or restarts the timeout: the member does not answer, or has sent a message but not yet refuted its
   * death. If a pending call to it has a later deadline, the member has until then.
   */
  begin(id: NodeId): void {
    setBounded(this.#silent, id, true, SILENT_MAX);
    const { now } = this.#process;
    const deadline = Math.max(now + SILENCE_MS, this.#process.lastDeadline(id));
    this.#process.setTimer(timerName(id), millis(deadline - now), () => this.#onTimeout(id));
  }

  /** Cancels the timeout: the member is known to be alive, or known to be gone. */
  end(id: NodeId): void {
    if (this.#silent.delete(id)) this.#process.clearTimer(timerName(id));
  }
}

function timerName(id: NodeId): string {
  return `silence:${id}`;
}
