/** The history of one node: the facts that it reported, in its own order, and what the master recorded about it. */
import type { NodeId } from '../core/ids.ts';
import type { JsonObject } from '../core/json.ts';
import type { TraceRecord } from '../trace/record.ts';
import { countOf, idOf, objectOf, peerCountsOf, tallyOf } from './record-fields.ts';

/** The message counts of a node, from its `counts` record. */
export interface CountsFact {
  readonly sent: number;
  readonly received: number;
  readonly droppedByFault: number;
  readonly duplicatedByFault: number;
  readonly bytes: number;
  readonly byKind: ReadonlyMap<string, number>;
  readonly peers: ReadonlyMap<string, readonly [sent: number, dropped: number, received: number]>;
}

/** Reads the facts that all kinds of experiments share. Subclasses read the facts of their own kind. */
export class ProcessHistory {
  readonly id: NodeId;
  readonly counts: CountsFact[] = [];
  /** The node's last record before a planned crash. */
  crash: { readonly afterSends: number; readonly at: number } | undefined;
  /** Set when the master recorded that the process is dead. */
  gone: { readonly planned: boolean; readonly cause: string } | undefined;
  /** How often the node was restarted after a death. */
  restarts = 0;
  /** Peers whose link was closed. Messages in flight on such a link, or sent later, are lost. */
  readonly severed = new Set<NodeId>();
  /** The schedule of faults kills this node. */
  scheduledKill = false;
  /** The summary that the process reported when it ended. */
  view: JsonObject = {};
  /** Facts at an impossible place, such as after a decision or a crash. */
  readonly misplaced: string[] = [];
  /** Set when records are missing: `seq` is not 0, 1, 2, ... */
  gap: string | undefined;
  #nextSeq = 0;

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
    return this.restarts > 0 || this.diedAbruptly || (this.dead && this.counts.length === 0);
  }

  /** Killed from outside the experiment. */
  get diedUnplanned(): boolean {
    return this.crash === undefined && this.gone?.planned === false;
  }

  /** @returns false when the record cannot be read. */
  observe(record: TraceRecord): boolean {
    if (record.seq !== this.#nextSeq) {
      this.gap ??= `record ${this.#nextSeq} of ${this.id} is missing`;
    }
    this.#nextSeq = record.seq + 1;
    if (this.crash !== undefined && record.kind !== 'counts') {
      this.misplaced.push(`${this.id} recorded "${record.kind}" after it had crashed`);
    }
    if (record.kind === 'crash') return readCrash(this, record);
    if (record.kind === 'counts') return readCounts(this, record);
    if (record.kind === 'severed') return readSevered(this, record);
    return this.read(record);
  }

  /**
   * Reads a fact that is specific to the kind of experiment.
   * @returns false when the record cannot be read.
   */
  protected read(_record: TraceRecord): boolean {
    return true;
  }
}

function readCrash(node: ProcessHistory, record: TraceRecord): boolean {
  const afterSends = countOf(record['afterSends']);
  if (afterSends === undefined) return false;
  node.crash = { afterSends, at: record.at };
  node.view = objectOf(record['view']) ?? node.view;
  return true;
}

function readSevered(node: ProcessHistory, record: TraceRecord): boolean {
  const peer = idOf(record['peer']);
  if (peer === undefined) return false;
  node.severed.add(peer);
  return true;
}

function readCounts(node: ProcessHistory, record: TraceRecord): boolean {
  const sent = countOf(record['sent']);
  const received = countOf(record['received']);
  const droppedByFault = countOf(record['droppedByFault']);
  const duplicatedByFault = countOf(record['duplicatedByFault']);
  const bytes = countOf(record['bytes']);
  const byKind = tallyOf(record['byKind']);
  const peers = peerCountsOf(record['peers']);
  if (sent === undefined || received === undefined || droppedByFault === undefined) return false;
  if (duplicatedByFault === undefined || bytes === undefined) return false;
  if (byKind === undefined || peers === undefined) return false;
  node.counts.push({ sent, received, droppedByFault, duplicatedByFault, bytes, byKind, peers });
  node.view = objectOf(record['view']) ?? node.view;
  return true;
}
