/** What the live view shows about a run besides its page, and how it words the clock. */

export interface LiveStatus {
  /** Faults can be injected only while the run is `running`. */
  readonly phase: 'starting' | 'running' | 'ending';
  readonly elapsedMs: number;
  /** If the run lasts for a given time, that time at the start of the run and now. */
  readonly length?: { readonly plannedMs: number; readonly currentMs: number };
  /** The labels of each node's current faults, such as `paused`. */
  readonly faults: Readonly<Record<string, readonly string[]>>;
}

export function clockText({ elapsedMs, length }: LiveStatus): string {
  const elapsed = Math.floor(elapsedMs / 1000);
  if (length === undefined) return `Elapsed: ${elapsed} s`;
  const [planned, current] = [
    Math.ceil(length.plannedMs / 1000),
    Math.ceil(length.currentMs / 1000),
  ];
  if (elapsed > current)
    return `Elapsed: ${elapsed} s. The nodes are finishing the work that was due by ${current} s.`;
  const extended = `. The run was extended from ${planned} s, so that the nodes have time to react to the faults.`;
  return `Elapsed: ${elapsed} s of ${current} s${current > planned ? extended : ''}`;
}
