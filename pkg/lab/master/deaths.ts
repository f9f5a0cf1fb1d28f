/**
 * Decides when a node is dead, and notifies the monitor and the other nodes. There are three signs: the process of a
 * launched node exits, the link to a node stays down, or a node stops answering heartbeats (`heartbeat.ts`).
 */
import type { NodeId } from '../../core/ids.ts';
import { describeProcessEnd, type ProcessEnd } from '../../runtime/launcher.ts';
import { idList } from '../id-list.ts';
import type { FaultInjector } from './fault-injector.ts';
import { Heartbeat } from './heartbeat.ts';
import type { RunContext } from './run-context.ts';

/** How long a dead process's last messages may still be in transit, in ms. */
const LAST_MESSAGES_MS = 200;

/** How long the link to a node may be down before the node counts as dead, in ms. */
const LINK_LOST_MS = 2000;

export class Deaths {
  readonly heartbeat: Heartbeat;
  readonly #run: RunContext;
  readonly #faults: FaultInjector;

  constructor(run: RunContext, faults: FaultInjector) {
    this.#run = run;
    this.#faults = faults;
    this.heartbeat = new Heartbeat({
      watched: () =>
        run.nodes
          .where(({ connected, gone }) => connected && !gone)
          .filter((id) => !this.#faults.runner.isPaused(id)),
      ping: (id) => run.group.ping(id, run.options.setup.runMs),
      onSilent: (id, ms) => {
        // Other runs end at a set time, so a silent node cannot block them.
        if (run.monitor.faultyMax < Infinity)
          this.declareDead(id, `it does not answer for ${ms} ms`);
      },
      onUnreachable: (id, forMs, isBack) =>
        run.recorder.record({ kind: 'unreachable', id, forMs, isBack }),
    });
  }

  async processEnded(id: NodeId, end: ProcessEnd): Promise<void> {
    const entry = this.#run.nodes.get(id);
    if (entry === undefined) return;
    entry.exited = true;
    this.#run.waits.recheck();
    const { incarnation } = entry;
    // Its last messages may still be in the socket. If its host was lost, the process may even still be running.
    const timeoutMs = end.code === null && end.signal === null ? LINK_LOST_MS : LAST_MESSAGES_MS;
    await this.#run.waits.within(timeoutMs, () => !this.#run.node.mesh.isConnected(id));
    const byItself = end.signal !== 'SIGKILL';
    if (entry.incarnation === incarnation)
      this.declareDead(id, `its process ended (${describeProcessEnd(end)})`, byItself);
  }

  /** Declares a node dead unless its lost connection comes back in time. */
  async linkDown(id: NodeId): Promise<void> {
    const entry = this.#run.nodes.get(id);
    if (entry === undefined) return;
    const { incarnation } = entry;
    this.#run.waits.recheck();
    const timeoutMs = this.#run.monitor.isCrashing(id) ? LAST_MESSAGES_MS : LINK_LOST_MS;
    const isBack = (): boolean => this.#run.isOver || this.#run.node.mesh.isConnected(id);
    const back = await this.#run.waits.within(timeoutMs, isBack);
    // The node may have been restarted in the meantime.
    if (!back && entry.incarnation === incarnation)
      this.declareDead(id, `its link is down for ${timeoutMs} ms`);
  }

  /** @param byItself The process ended on its own, not by SIGKILL, so its death was not planned. */
  declareDead(id: NodeId, cause: string, byItself = false): void {
    const entry = this.#run.nodes.get(id);
    if (this.#run.isOver || entry === undefined || entry.gone) return;
    const isExpected = this.#run.monitor.isCrashing(id) || this.#faults.isKilled(id);
    const planned = isExpected && !byItself;
    entry.gone = true;
    entry.diedUnplanned = !planned;
    this.#run.group.remove(id);
    const forNow = this.#faults.willReturn(id);
    this.#run.issue(this.#run.monitor.nodeDied(id, forNow));
    this.#run.broadcast({ kind: 'gone', id, forNow });
    if (this.#run.startedAt === undefined)
      this.#run.waits.abort(`${id} was lost before the experiment began: ${cause}`);
    else this.#recordDeath(id, cause, planned);
    this.giveUpStranded();
    this.#run.waits.recheck();
  }

  /** Records a death during the run, and ends the run when there were more than it can tolerate. */
  #recordDeath(id: NodeId, cause: string, planned: boolean): void {
    this.#run.recorder.record({ kind: 'gone', id, planned, cause });
    const { faulty, faultyMax: f } = this.#run.monitor;
    const killed = this.#run.nodes.where((entry) => entry.diedUnplanned);
    if (faulty <= f || this.#run.options.allowOverBudget || killed.length === 0) return;
    this.#run.waits.abort(
      `${idList(killed)} crashed unexpectedly, which makes ${faulty} faulty nodes, and f = ${f}: ${cause}`,
    );
  }

  /** Stops waiting for dead nodes whose restart depends on progress that the others cannot make. */
  giveUpStranded(): void {
    this.giveUp(this.#faults.runner.strandedNodes(this.#run.monitor.unfinished));
  }

  /** Declares nodes permanently dead that were expected to restart. */
  giveUp(ids: readonly NodeId[]): void {
    for (const id of ids) {
      this.#run.issue(this.#run.monitor.nodeDied(id, false));
      this.#run.broadcast({ kind: 'gone', id, forNow: false });
    }
    if (ids.length > 0) this.#run.waits.recheck();
  }
}
