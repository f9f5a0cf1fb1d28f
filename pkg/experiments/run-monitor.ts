/**
 * Run monitors follow the records of a run, and decide which nodes are unfinished, which commands all nodes receive,
 * and when the run is over. They are pure: the TCP master and the simulator both feed a monitor and act on its answers.
 */
import type { Millis, NodeId } from '../core/ids.ts';
import type { Json } from '../core/json.ts';
import type { Fact } from '../core/process.ts';
import type { TraceRecord } from '../trace/record.ts';

/** A command for the processes of all nodes, with the fact that records it in the trace. */
export interface MonitorCommand {
  readonly fact: Fact;
  readonly command: string;
  readonly args: Json;
}

/** Why a run ended, if it was not cut short. */
export interface Conclusion {
  /** A clause that completes "the run ended because". */
  readonly cause: string;
  /** The planned duration of the run, if it ended because that time was over. */
  readonly plannedMs?: number;
}

/** The conclusion of a run whose planned time is over. */
export function timeIsOver(plannedMs: number): Conclusion {
  return { cause: `the planned ${plannedMs / 1000} s were over`, plannedMs };
}

export interface RunMonitor {
  /** The live nodes that still have work to do. The run waits for them. */
  readonly unfinished: ReadonlySet<NodeId>;
  /** What the run waits for them to do: `to decide`. */
  readonly awaited: string;
  /** Why the run ends once no node is unfinished. */
  readonly conclusion: Conclusion;
  /** When the run is over by its plan, even if nodes are unfinished; Infinity: never. */
  readonly endsAt: Millis;
  /** `endsAt` moves as the run goes on, in virtual time even beyond `master.runMs`. */
  readonly isOpenEnded?: boolean;
  /** How many nodes are, or once were, dead or Byzantine. */
  readonly faulty: number;
  /** How many faulty nodes the run tolerates. */
  readonly faultyMax: number;
  /** Whether a node has announced its planned crash. */
  isCrashing(id: NodeId): boolean;
  /** Reads a record of a node. */
  observe(record: TraceRecord): MonitorCommand | undefined;
  /**
   * Notes that a node's process has died.
   * @param willRestart The node will be restarted, so the run keeps waiting for it.
   */
  nodeDied(id: NodeId, willRestart: boolean): MonitorCommand | undefined;
  /**
   * Notes that a node has restarted.
   * @returns the command that the node has missed, if any.
   */
  nodeRestarted(id: NodeId): MonitorCommand | undefined;
}
