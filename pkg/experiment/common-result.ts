/** The fields that the results of all kinds share. Each kind extends them in its own `result.ts`. */
import type { Finding, Verdict } from '../checkers/check.ts';
import type { ProcessHistory } from '../checkers/process-history.ts';
import type { RunHistory } from '../checkers/run-history.ts';
import type { TrafficTotals } from '../checkers/traffic.ts';
import type { NodeId } from '../core/ids.ts';
import type { ExperimentConfig } from './experiment.ts';

/** How a run ended, as the engine reports it. */
export interface RunEnding {
  /** Why the run ended. */
  readonly cause: string;
  /** False when the run was cut short. */
  readonly orderly: boolean;
  /** From the first launch until all nodes were connected to each other, in ms. */
  readonly startupMs: number;
  /** From the beginning of the experiment to its end, in ms; virtual time in the simulator. */
  readonly runMs: number;
  /** Over TCP: the control traffic between master and nodes, as the master counted it. */
  readonly control?: ControlTraffic;
  /** The hosts of nodes on other machines. */
  readonly hosts?: HostsById | undefined;
}

/** On which machine each node ran, and by how many ms its clock was ahead of the master's. */
export type HostsById = Readonly<
  Record<string, { readonly host: string; readonly clockOffsetMs: number }>
>;

/** The messages of service calls. `bytes` counts whole frames. */
export interface ControlTraffic {
  readonly sent: number;
  readonly received: number;
  readonly bytes: number;
}

/** The fields of `result.json` that do not depend on the kind. */
export interface CommonResult {
  readonly version: 1;
  readonly name: string;
  readonly engine: string;
  readonly seed: number;
  readonly verdict: Verdict;
  /** The outcome in one sentence. Absent in results of earlier versions. */
  readonly summary?: string;
  /** Why the run ended, as a clause: `every surviving node had decided`. */
  readonly cause: string;
  /** The run could not continue, or the lab could not learn how it ended. */
  readonly cutShort?: true;
  readonly checks: readonly Finding[];
  /** The experiment's own traffic. */
  readonly traffic: TrafficTotals;
  /** Over TCP: the control traffic between master and nodes. */
  readonly control?: ControlTraffic;
  /** With `--launch`: on which machine each node ran, and how its clock differed from the master's. */
  readonly hosts?: HostsById;
  readonly faults: readonly FaultResult[];
  /**
   * `startupMs` lasts until all nodes were connected, and `runMs` from then to the end of the experiment. Both are wall
   * time or, in the simulator, virtual time.
   */
  readonly timing: { readonly startupMs: number; readonly runMs: number };
  readonly config: ExperimentConfig;
  /** The software that ran the experiment. Absent in results of earlier versions. */
  readonly versions?: Versions;
}

/** The versions of the lab, as `--version` prints it, and of Node. */
export interface Versions {
  readonly murmuration: string;
  readonly node: string;
}

/** The part of a result that a kind computes from its plan and trace. */
export type KindReport<R extends CommonResult> = R extends CommonResult
  ? Omit<R, Exclude<keyof CommonResult, ReportedField>>
  : never;

type ReportedField = 'verdict' | 'checks' | 'traffic' | 'faults';

/** One fault that hit one node. */
export interface FaultResult {
  /** `crash` is a planned death and `killed` an unplanned one; other faults are named as in `faults.schedule`. */
  readonly kind: string;
  readonly node: NodeId;
  /** A planned crash: after how many sends. */
  readonly afterSends?: number;
  /** An entry of the schedule: when it began, in ms since the start of the run. */
  readonly atMs?: number;
  readonly round?: number;
  readonly strategy?: string;
  /** For a liar in a user's protocol: how many messages were not what an honest node would have sent. */
  readonly lies?: number;
}

/** The scheduled faults that began, one entry per affected node. */
export function scheduledFaults({ timeline }: RunHistory<ProcessHistory>): readonly FaultResult[] {
  return timeline.scheduled.flatMap(({ action: { kind }, nodes, from }) =>
    nodes.map((node): FaultResult => ({ kind, node, atMs: from })),
  );
}
