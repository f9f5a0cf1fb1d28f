/** A monitor for runs that are over when every surviving node has recorded its last fact. */
import { millis, type NodeId } from '../core/ids.ts';
import type { TraceRecord } from '../trace/record.ts';
import type { Conclusion, RunMonitor } from './run-monitor.ts';

interface LastFactOptions {
  readonly ids: readonly NodeId[];
  /** No facts are expected from these nodes. */
  readonly liars: readonly NodeId[];
  /** The number of faulty nodes that the run tolerates. */
  readonly f: number;
  readonly awaited: string;
  /** Why the run ends once no node is unfinished, as a clause. */
  readonly cause: string;
  /** Whether a record is the last fact that is expected from its node. */
  readonly isLast: (record: TraceRecord) => boolean;
}

/** Ends a run when every surviving honest node has recorded its last fact. */
export class LastFactMonitor implements RunMonitor {
  readonly awaited: string;
  readonly conclusion: Conclusion;
  readonly endsAt = millis(Infinity);
  readonly faultyMax: number;
  readonly #isLast: LastFactOptions['isLast'];
  readonly #unfinished: Set<NodeId>;
  readonly #faulty: Set<NodeId>;
  readonly #crashing = new Set<NodeId>();

  constructor({ ids, liars, f, awaited, cause, isLast }: LastFactOptions) {
    this.awaited = awaited;
    this.conclusion = { cause };
    this.faultyMax = f;
    this.#isLast = isLast;
    this.#unfinished = new Set(ids.filter((id) => !liars.includes(id)));
    this.#faulty = new Set(liars);
  }

  get unfinished(): ReadonlySet<NodeId> {
    return this.#unfinished;
  }

  get faulty(): number {
    return this.#faulty.size;
  }

  isCrashing(id: NodeId): boolean {
    return this.#crashing.has(id);
  }

  observe(record: TraceRecord): undefined {
    const { node, kind } = record;
    if (kind === 'crash') this.#crashing.add(node);
    if (kind === 'crash' || this.#isLast(record)) this.#unfinished.delete(node);
  }

  /** A death is permanent: kinds that use this monitor have no schedule of faults, and so no restarts. */
  nodeDied(id: NodeId): undefined {
    this.#faulty.add(id);
    this.#unfinished.delete(id);
  }

  nodeRestarted(): undefined {}
}
