/** The history of one node: the facts that it reported, in its own order, and what the master recorded about it. */
import type { NodeId } from '../core/ids.ts';
import type { JsonObject } from '../core/json.ts';
import type { TraceRecord } from '../trace/record.ts';
import { type Counts, HOST_FACTS } from '../trace/facts.ts';

/** Reads the facts that all kinds of experiments share. Subclasses read the facts of their own kind. */
export class ProcessHistory {
  readonly id: NodeId;
  readonly counts: Counts[] = [];
  /** The node's last record before a planned crash. */
  crash: { readonly afterSends: number; readonly at: number } | undefined;
  /** Set when the master recorded that the process is dead. */
  gone: { readonly planned: boolean; readonly cause: string } | undefined;
  /** How often the node was restarted after a death. */
  restarts = 0;
  /** Peers whose link was closed. Messages in flight on such a link, or sent later, are lost. */
  readonly severed = new Set<NodeId>();
  /** The summary that the process reported when it ended. */
  view: JsonObject = {};
  /** Facts at an impossible place, such as after a decision or a crash. */
  readonly misplaced: string[] = [];

  constructor(id: NodeId) {
    this.id = id;
  }

  get dead(): boolean {
    return this.crash !== undefined || this.gone !== undefined;
  }

  /** The node was killed without warning, by the schedule or from outside, so its last facts and counts are lost. */
  get diedAbruptly(): boolean {
    return this.crash === undefined && this.gone !== undefined;
  }

  /** How much the node sent is unknown, because its counts, or those from before a restart, were lost in a crash. */
  get uncounted(): boolean {
    if (this.counts.at(-1)?.isComplete === true) return false;
    return this.restarts > 0 || this.diedAbruptly || (this.dead && this.counts.length === 0);
  }

  /** How many messages of a liar were not those of an honest node; undefined if the trace does not say. */
  get lies(): number | undefined {
    const { lies } = this.view;
    return typeof lies === 'number' ? lies : undefined;
  }

  /** Killed from outside the experiment. */
  get diedUnplanned(): boolean {
    return this.crash === undefined && this.gone?.planned === false;
  }

  /** @returns false when the record cannot be read. */
  observe(record: TraceRecord): boolean {
    if (this.crash !== undefined && record.kind !== 'counts') {
      this.misplaced.push(`${this.id} recorded "${record.kind}" after it had crashed`);
    }
    if (!HOST_FACTS.has(record.kind)) return this.read(record);
    const fact = HOST_FACTS.read(record);
    if (fact === undefined) return false;
    if (fact.kind === 'severed') this.severed.add(fact.peer);
    else this.view = fact.view ?? this.view;
    if (fact.kind === 'crash') this.crash = { afterSends: fact.afterSends, at: record.at };
    if (fact.kind === 'counts') this.counts.push(fact);
    return true;
  }

  /**
   * Reads a fact that is specific to the kind of experiment.
   * @returns false when the record cannot be read.
   */
  protected read(_record: TraceRecord): boolean {
    return true;
  }
}
