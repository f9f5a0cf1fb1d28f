/**
 * The records of a run's trace: one JSON object per line, version 1. Checks, results and views read
 * nothing else.
 *
 * Per node `seq` counts 0, 1, 2, ... without gaps; `at` is in milliseconds since the start of the run
 * (wall time over TCP, virtual time in the simulator) and never decreases within a node.
 *
 * | kind        | written by | fields                                                              |
 * | ----------- | ---------- | ------------------------------------------------------------------- |
 * | `run`       | master     | `version`, `experiment`, `engine`, `clock` (wall, virtual), `seed`, `plan` |
 * | `gone`      | master     | `id`, `planned`, `cause`: a node's process is dead                  |
 * | `stop`      | master     | `round`: the oracle's stop                                          |
 * | `fault`     | master     | `turn` (begin, heal), `entry`, `action`, `nodes`, `over`: an entry of the schedule |
 * | `back`      | master     | `id`: a new process continues the work of a killed one              |
 * | `unreachable` | master   | `id`, `forMs`, `isBack`: a node did not answer for a while          |
 * | `clocks`    | master     | `offsets`: by node `offsetMs` from its own clock, and `errorMs`     |
 * | `end`       | master     | `orderly`, `cause`, `plannedMs` (if reached), `runMs`: the last record |
 * | `spread`, `known`, `averages`, `held`, `killed`, `traffic` | master | totals over the nodes of a crowd |
 * | `round`     | node       | `round`, `value`, `heard`: the [sender, value] pairs it was made of |
 * | `missing`   | node       | `round`, `from`: silent nodes at the end of a synchronous round     |
 * | `estimate`  | node       | `rounds`: H under `stop: local`                                     |
 * | `resume`    | node       | `round`: it continues here, after a restart                         |
 * | `decide`    | node       | `round`, `value`                                                    |
 * | `exhausted` | node       | `round`: gave up at `maxRounds`                                     |
 * | `publish`   | node       | `id`, `bytes`, `told`: a rumor begins here                          |
 * | `deliver`   | node       | `id`, `from`, `hops`: it has heard a rumor for the first time       |
 * | `complete`  | node       | `id`, `nodes`: the origin knows that all have its rumor             |
 * | `member`    | node       | `id`, `state`, `incarnation`, `info`: its new view of the node `id`     |
 * | `refuted`   | node       | `incarnation`: it has refuted a suspicion about itself              |
 * | `health`    | node       | `score`: its local health score has changed                         |
 * | `average`   | node       | `cycle`, `value`, and its mass and weight: held, sent, received     |
 * | `averaged`  | node       | `value`: the result of averaging                                    |
 * | `clock`     | node       | `local`, `value`: its hardware and its logical clock, at the start  |
 * | `adjust`    | node       | the same after a correction, `round`, `by`, `heard`: the estimates  |
 * | `severed`   | node       | `peer`, `code`: a link was closed permanently                       |
 * | `crash`     | node       | `afterSends`, `view`: its last fact, then it kills itself           |
 * | `counts`    | node       | the fields of `Counts`, and the process's `view`: its last record   |
 * | `send`      | node       | level `full`: `to`, `id`, `copies` (if a fault made several), `body` |
 * | `drop`      | node       | level `full`: `to`, `body`: a fault dropped it                      |
 * | `receive`   | node       | level `full`: `from`, `id` (that of its copy), `body`, `over`       |
 *
 * Messages may still be recorded after the `runMs` of `end`.
 *
 * The round in which a node crashed is that of its last `round` record. Its `view` may be ahead: a step
 * that finishes several rounds is over before its first send goes out.
 */
import type { JsonObject } from '../core/json.ts';
import type { NodeId } from '../core/ids.ts';

export const TRACE_VERSION = 1;

/**
 * `off`: nothing is written to disk; `sums`: totals over all nodes; `facts`: everything but messages; `full`:
 * everything.
 */
export type TraceLevel = 'off' | 'sums' | 'facts' | 'full';

export type TraceRecord = JsonObject & {
  readonly node: NodeId;
  readonly seq: number;
  readonly at: number;
  readonly kind: string;
};

/**
 * One node's counts of the experiment's messages. Every copy that is handed to a link, or dropped instead, counts
 * as sent.
 */
export interface Counts {
  readonly sent: number;
  readonly received: number;
  readonly droppedByFault: number;
  /** Extra copies made by the fault `duplicate`; contained in `sent`. */
  readonly duplicatedByFault: number;
  /** Bytes of the frames handed to links. */
  readonly bytes: number;
  /** Sent messages by kind. */
  readonly byKind: Readonly<Record<string, number>>;
  /** By peer: [sent, dropped, received]. */
  readonly peers: Readonly<Record<string, readonly [number, number, number]>>;
}

/**
 * Sorts records by time. The sort is stable, so that causes stay before their effects: a node is not dead before it
 * starts.
 */
export function sortRecords(records: readonly TraceRecord[]): TraceRecord[] {
  const ordered = records.toSorted((a, b) => a.at - b.at);
  return [0, 1, 2].flatMap((rank) => ordered.filter((r) => rankOf(r) === rank));
}

/** The `run` record comes first and the `end` record last, whatever the clocks of the hosts say. */
function rankOf({ kind }: TraceRecord): number {
  return kind === 'run' ? 0 : kind === 'end' ? 2 : 1;
}
