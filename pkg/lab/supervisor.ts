/**
 * Decides what follows from the records, deaths and restarts of nodes. Both engines use it: they only detect deaths
 * and carry messages. A death is recorded and announced once, however often it is reported.
 */
import type { NodeId } from '../core/ids.ts';
import { monitorOf } from '../kinds/kind-lookup.ts';
import type { MonitorCommand, RunMonitor } from '../experiment/run-monitor.ts';
import type { TraceRecord } from '../trace/record.ts';
import type { FaultRunner } from './fault-runner.ts';
import type { ExperimentPlan } from '../experiment/experiment.ts';
import type { MasterFact } from '../trace/facts.ts';
import { idList } from './id-list.ts';

/** What an engine does for the supervisor. */
export interface SupervisorPort {
  /** Writes into the master's trace. */
  record(fact: MasterFact | MonitorCommand['fact']): void;
  /** Sends a command to all running nodes. */
  command(order: MonitorCommand): void;
  /** Tells the other running nodes that a node has died, or is back. */
  announce(id: NodeId, isAlive: boolean): void;
}

export interface Death {
  readonly cause: string;
  readonly planned: boolean;
  /** The schedule will restart the node, so the run waits for it. */
  readonly willRestart: boolean;
}

/** What a restarted node has missed. */
export interface Briefing {
  readonly dead: readonly NodeId[];
  readonly command: MonitorCommand | undefined;
}

export class Supervisor {
  readonly monitor: RunMonitor;
  readonly #ids: readonly NodeId[];
  readonly #faults: FaultRunner;
  readonly #port: SupervisorPort;
  readonly #dead = new Set<NodeId>();
  /** The nodes that lie, or have died at least once. */
  readonly #faulty: Set<NodeId>;
  readonly #diedUnplanned = new Set<NodeId>();

  constructor(plan: ExperimentPlan, faults: FaultRunner, port: SupervisorPort) {
    this.monitor = monitorOf(plan);
    this.#ids = plan.ids;
    this.#faults = faults;
    this.#port = port;
    this.#faulty = new Set('liars' in plan ? plan.liars : []);
  }

  /** Says so if unplanned deaths have made more nodes faulty than the run tolerates. */
  get overBudget(): string | undefined {
    const [faulty, f] = [this.#faulty.size, this.monitor.faultyMax];
    if (faulty <= f || this.#diedUnplanned.size === 0) return undefined;
    const ids = idList(this.#ids.filter((id) => this.#diedUnplanned.has(id)));
    return `${ids} crashed unexpectedly, which makes ${faulty} faulty nodes, and f = ${f}`;
  }

  /** Reads a record of a node. */
  observe(record: TraceRecord): void {
    this.#issue(this.monitor.observe(record));
    this.#faults.observe(record);
    this.#abandonStranded();
  }

  /** A node that is dead already may die again: a crash cancels its restart, or its new process fails to boot. */
  died(id: NodeId, { cause, planned, willRestart }: Death): void {
    const isNews = !this.#dead.has(id);
    this.#dead.add(id);
    this.#faulty.add(id);
    if (!planned) this.#diedUnplanned.add(id);
    if (isNews || !planned) this.#port.record({ kind: 'gone', id, planned, cause });
    if (isNews || !willRestart) this.#issue(this.monitor.nodeDied(id, willRestart));
    this.#abandonStranded();
    if (isNews) this.#port.announce(id, false);
  }

  /** A new process of a dead node is about to take its first step. */
  restarted(id: NodeId): Briefing {
    this.#dead.delete(id);
    this.#port.record({ kind: 'back', id });
    const command = this.monitor.nodeRestarted(id);
    this.#port.announce(id, true);
    return { dead: this.#ids.filter((other) => this.#dead.has(other)), command };
  }

  /** Stops waiting for dead nodes whose restart depends on progress that the others cannot make. */
  #abandonStranded(): void {
    for (const id of this.#faults.strandedNodes(this.monitor.unfinished))
      this.#issue(this.monitor.nodeDied(id, false));
  }

  #issue(order: MonitorCommand | undefined): void {
    if (order === undefined) return;
    this.#port.record(order.fact);
    this.#port.command(order);
  }
}
