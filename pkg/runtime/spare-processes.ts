/**
 * Boots the processes for a node's restarts ahead of time, so that a restart doesn't have to wait for Node.js to start.
 * A spare process loads its program, and then waits for an invitation on its stdin. It exits if its stdin closes first.
 */
import type { ChildProcess } from 'node:child_process';
import { renameSync } from 'node:fs';
import type { Invitation } from './invitation.ts';

/** Each spare needs almost as much memory as a node. Beyond these limits, a process boots when it's needed. */
const SPARES_PER_NODE = 3;
const SPARES_MAX = 16;

interface Spare {
  readonly node: unknown;
  readonly child: ChildProcess;
  readonly logFile: string;
}

export class SpareProcesses {
  readonly #spares = new Set<Spare>();
  readonly #starts = new Map<unknown, number>();

  /** Hands the invitation to one of the node's spares, if it has any, and boots spares for its later restarts. */
  take(
    invitation: Invitation,
    logFile: string,
    boot: () => Omit<Spare, 'node'>,
  ): ChildProcess | undefined {
    const {
      node: { id: node },
      restarts = 0,
    } = invitation;
    if (restarts === 0) return undefined;
    const earlier = this.#starts.get(node) ?? 0;
    this.#starts.set(node, earlier + 1);
    const [spare, ...others] = [...this.#spares].filter((it) => it.node === node);
    if (spare !== undefined) {
      if (spare.logFile !== logFile) renameSync(spare.logFile, logFile);
      this.#spares.delete(spare);
      spare.child.stdin?.end(JSON.stringify(invitation));
    }
    const wanted = Math.min(SPARES_PER_NODE, restarts - earlier);
    for (let i = others.length; i < wanted && this.#spares.size < SPARES_MAX; i++)
      this.#keep({ node, ...boot() });
    return spare?.child;
  }

  /** Kills the unused spares, and waits until they've exited. */
  async dismiss(): Promise<void> {
    await Promise.all(
      [...this.#spares].map(
        ({ child }) => new Promise((resolve) => void child.once('exit', resolve).kill('SIGKILL')),
      ),
    );
  }

  #keep(spare: Spare): void {
    const { child } = spare;
    // Ignore errors, because without a spare, the restart boots its own process and reports any problem.
    child.on('error', () => undefined).once('exit', () => this.#spares.delete(spare));
    child.stdin?.on('error', () => undefined);
    if (child.pid !== undefined) this.#spares.add(spare);
  }
}
