/**
 * Tracks members that are unresponsive but not known to have crashed. A process that is busy computing looks the same
 * as one that has hung, and long computations are normal. So unresponsive members stay in their groups until they've
 * been silent for a long time. Any message from such a member counts as a sign of life.
 */
import { millis, type NodeId } from '../../core/ids.ts';
import { setBounded } from '../../core/maps.ts';
import type { ServiceProcess } from '../service-process.ts';

/** How long an unresponsive process can stay silent before it's declared dead. */
const SILENCE_MS = 10_000;

const SILENT_MAX = 16_384;

export class SilentMembers {
  readonly #process: ServiceProcess;
  readonly #onTimeout: (id: NodeId) => void;
  readonly #silent = new Map<NodeId, true>();

  /** @param onTimeout Called when a member is declared dead. The member is still tracked, in case it recovers. */
  constructor(process: ServiceProcess, onTimeout: (id: NodeId) => void) {
    this.#process = process;
    this.#onTimeout = onTimeout;
  }

  has(id: NodeId): boolean {
    return this.#silent.size > 0 && this.#silent.has(id);
  }

  /**
   * Starts or restarts a member's timeout. Call this when the member stops responding, or when it sends a message but
   * is still reported as dead. If a pending call to the member has a later deadline, the timeout is extended to match.
   */
  begin(id: NodeId): void {
    setBounded(this.#silent, id, true, SILENT_MAX);
    const { now } = this.#process;
    const deadline = Math.max(now + SILENCE_MS, this.#process.lastDeadline(id));
    this.#process.setTimer(timerName(id), millis(deadline - now), () => this.#onTimeout(id));
  }

  /** Cancels the timeout once the member is known to be either alive or gone. */
  end(id: NodeId): void {
    if (this.#silent.delete(id)) this.#process.clearTimer(timerName(id));
  }
}

function timerName(id: NodeId): string {
  return `silence:${id}`;
}
