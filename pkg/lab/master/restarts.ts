/**
 * Restarts killed nodes. When the new process joins, it gets the setup and learns how much of its trace the master
 * has, and the other nodes get its address. Once it is ready, it gets the current link faults, the start time and
 * any command that it missed. It does not wait for its links, because other nodes may be paused.
 */
import type { NodeId } from '../../core/ids.ts';
import type { NodeAddress } from '../control/messages.ts';
import type { FaultInjector } from './fault-injector.ts';
import type { RunContext } from './run-context.ts';

export class Restarts {
  readonly #run: RunContext;
  readonly #faults: FaultInjector;
  /** How many processes have taken the place of a dead one. */
  #count = 0;

  constructor(run: RunContext, faults: FaultInjector) {
    this.#run = run;
    this.#faults = faults;
  }

  /** Starts a new process once the old one is known to be dead. */
  async start(id: NodeId): Promise<void> {
    const entry = this.#run.nodes.get(id);
    if (entry === undefined) return;
    const kills = this.#faults.killsOf(id);
    const isDead = (): boolean => entry.gone && (entry.exited || !this.#run.group.launchesNodes);
    // The old process dies quickly, but a busy machine may report that late.
    await this.#run.waits.within(this.#run.options.setup.runMs, () => this.#run.isOver || isDead());
    // If it was killed again in the meantime, the later fault decides whether it restarts.
    if (this.#run.isOver || !isDead() || this.#faults.killsOf(id) !== kills) return;
    this.#faults.clearKill(id);
    this.#run.nodes.renew(id);
    this.#run.group.admit(id);
    this.#run.group.start(id);
  }

  /** Sends the setup to a new process that has joined, and its address to the other nodes. */
  introduce(
    address: NodeAddress,
    { records, memorable }: { readonly records: number; readonly memorable: number },
  ): void {
    const { id } = address;
    if (this.#faults.isKilled(id)) {
      // It was killed again before there was a process to kill.
      this.#faults.signal(id, 'SIGKILL');
      return;
    }
    const restart = ++this.#count;
    const addresses = this.#run.nodes.liveAddresses();
    for (const other of addresses) {
      if (other.id !== id) this.#run.group.send(other.id, { kind: 'back', address, restart });
    }
    this.#run.group.sendSetup(id, addresses, { records, memorable, restart });
  }

  /** Lets a new process that is ready rejoin the experiment, unless it has died in the meantime. */
  async resume(id: NodeId, incarnation: number): Promise<void> {
    const clocks = await this.#run.group.measureClocks([id]);
    const entry = this.#run.nodes.get(id);
    if (this.#run.isOver || entry === undefined || entry.gone || entry.incarnation !== incarnation)
      return;
    this.#run.recorder.record(clocks);
    const missed = this.#run.monitor.nodeRestarted(id);
    entry.reviving = false;
    this.#run.recorder.record({ kind: 'back', id });
    this.#run.group.send(id, { kind: 'links', faults: this.#faults.links });
    if (this.#faults.runner.isPaused(id)) this.#run.group.send(id, { kind: 'pause', on: true });
    this.#run.group.sendGo(id, this.#run.clock.epochMs);
    if (missed !== undefined) {
      this.#run.group.send(id, { kind: 'command', name: missed.command, args: missed.args });
    }
    this.#run.waits.recheck();
  }
}
