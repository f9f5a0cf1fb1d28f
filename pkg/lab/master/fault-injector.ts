/** Carries out the faults of the schedule, with signals to launched processes and messages to nodes. */
import type { NodeId } from '../../core/ids.ts';
import type { Signal } from '../../runtime/launcher.ts';
import { FaultRunner, type FaultPort } from '../fault-runner.ts';
import type { RunContext } from './run-context.ts';
import type { LinkFault } from '../../faults/link-switch.ts';

interface FaultEvents {
  /** It is time to restart a killed node. */
  readonly restartDue: (id: NodeId) => void;
  /** A node that was already dead has been killed permanently. */
  readonly restartCancelled: (id: NodeId) => void;
}

export class FaultInjector {
  /** Decides when each fault begins and ends. */
  readonly runner: FaultRunner;
  readonly #run: RunContext;
  readonly #events: FaultEvents;
  /** Nodes that the schedule has killed and not restarted yet. */
  readonly #killed = new Set<NodeId>();
  /** Killed nodes that will restart. A restart may be due before the death is detected. */
  readonly #returning = new Set<NodeId>();
  /** How often the schedule has killed each node. */
  readonly #kills = new Map<NodeId, number>();
  #links: readonly LinkFault[] = [];

  constructor(run: RunContext, events: FaultEvents) {
    this.#run = run;
    this.#events = events;
    this.runner = new FaultRunner(run.options.schedule, this.#faultPort());
  }

  /** The link faults that are in force. */
  get links(): readonly LinkFault[] {
    return this.#links;
  }

  isKilled(id: NodeId): boolean {
    return this.#killed.has(id);
  }

  willReturn(id: NodeId): boolean {
    return this.#returning.has(id) || this.runner.willReturn(id);
  }

  killsOf(id: NodeId): number {
    return this.#kills.get(id) ?? 0;
  }

  /** The node is being restarted, so it no longer counts as killed. */
  clearKill(id: NodeId): void {
    this.#killed.delete(id);
    this.#returning.delete(id);
  }

  /** A node holds back its events, so its process can be stopped, unless the pause is over already. */
  stopProcess(id: NodeId): void {
    if (this.runner.isPaused(id)) this.signal(id, 'SIGSTOP');
  }

  signal(id: NodeId, name: Signal): void {
    // A node that has already died needs no signal.
    if (this.#run.group.signal(id, name) || this.#run.group.launchesNodes) return;
    if (this.#run.nodes.get(id)?.gone === true) return;
    this.#run.waits.abort(
      `cannot send ${name} to ${id}: the lab reaches only nodes that it has launched`,
    );
  }

  #faultPort(): FaultPort {
    return {
      now: () => this.#run.clock.now(),
      after: (delay, callback) => void setTimeout(callback, delay).unref(),
      kill: (id, forNow) => this.#kill(id, forNow),
      revive: (id) => this.#events.restartDue(id),
      suspend: (id) => {
        // Which events wait in the sockets of a stopped process cannot be seen.
        this.runner.heldEvent(id);
        this.#run.group.send(id, { kind: 'pause', on: true });
      },
      resume: (id) => {
        this.#run.group.send(id, { kind: 'pause', on: false });
        this.signal(id, 'SIGCONT');
      },
      burn: (id, on) => this.#run.group.send(id, { kind: 'burn', on }),
      setLinks: (faults) => {
        this.#links = faults;
        for (const { id } of this.#run.nodes.liveAddresses())
          this.#run.group.send(id, { kind: 'links', faults });
      },
      record: (fact) => this.#run.recorder.record(fact),
    };
  }

  #kill(id: NodeId, forNow: boolean): void {
    this.#killed.add(id);
    this.#kills.set(id, this.killsOf(id) + 1);
    if (forNow) this.#returning.add(id);
    else this.#returning.delete(id);
    this.signal(id, 'SIGKILL');
    // The node was already dead and waiting for a restart.
    if (!forNow && this.#run.nodes.get(id)?.gone === true) this.#events.restartCancelled(id);
  }
}
