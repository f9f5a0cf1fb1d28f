/**
 * The witness algorithm: asynchronous approximate agreement with liars at the optimal n > 3t.
 *
 * In round h a node sends its value by reliable broadcast, so that a liar cannot send different values to
 * different nodes. Once it has delivered n - t values, it reports their senders. Node j is a witness for i once
 * i has delivered all values that j has reported. The round ends with n - t witnesses, and uses all values
 * delivered by then. Any two correct nodes have a correct witness in common, and so at least n - t values. That
 * is why the range halves with n > 3t, while plain sending needs n > 5t.
 *
 * A node that has decided still takes part in the broadcasts of slower nodes.
 *
 * Source: I. Abraham, Y. Amit, D. Dolev, "Optimal resilience asynchronous approximate agreement", OPODIS 2004.
 */

import type { NodeId } from '../../../core/ids.ts';
import type { Json } from '../../../core/json.ts';
import { ReliableBroadcast, type BroadcastProgress } from './reliable-broadcast.ts';
import type { ReceivedValue } from '../inbox.ts';
import { RoundProcess, type RoundProtocol } from './round-process.ts';
import { quorumOf } from '../rules.ts';
import {
  tryParse,
  list,
  messages,
  type TypeOf,
  asInteger,
  asNodeId,
} from '../../../wire/schema.ts';
import { valueOfRound } from './value-message.ts';
import { getOrInsert } from '../../../core/maps.ts';

class WitnessProcess<V> extends RoundProcess<V, WitnessMessage> {
  readonly #broadcast = new ReliableBroadcast(this.voter);
  /** The delivered values of this round and later ones, by round. */
  readonly #delivered = new Map<number, Map<NodeId, V>>();
  /** The reports of each node for the same rounds, one per node and round. */
  readonly #reports = new Map<number, Map<NodeId, readonly NodeId[]>>();

  protected override onRoundStart(): void {
    this.#delivered.delete(this.round - 1);
    this.#reports.delete(this.round - 1);
  }

  protected override sendValue(): void {
    const own = this.history[this.round];
    if (own !== undefined) this.#applyProgress(this.#broadcast.start(this.round, own));
    this.#reportIfReady();
  }

  protected override receive(from: NodeId, message: WitnessMessage): void {
    if (message.round > this.plan.maxRounds) {
      this.irregular.beyond += 1;
    } else if (message.kind === 'report') {
      this.#receiveReport(from, message.round, message.ids);
    } else {
      const value = this.arithmetic.parse(message.value);
      if (value === undefined || !this.ids.has(message.origin)) this.irregular.malformed += 1;
      else this.#applyProgress(this.#broadcast.receive(from, { ...message, value }));
    }
    this.#reportIfReady();
  }

  protected override gather(): readonly ReceivedValue<V>[] | undefined {
    const delivered = this.#delivered.get(this.round);
    const reports = this.#reports.get(this.round);
    if (delivered === undefined || reports === undefined) return undefined;
    let witnesses = 0;
    for (const ids of reports.values()) if (ids.every((id) => delivered.has(id))) witnesses += 1;
    return witnesses < quorumOf(this.setting) ? undefined : [...delivered];
  }

  protected override ownFingerprint(): Json {
    const { toJson } = this.arithmetic;
    return {
      broadcast: this.#broadcast.fingerprint(),
      delivered: roundsToJson(this.#delivered, toJson),
      reports: roundsToJson(this.#reports, (ids) => [...ids]),
    };
  }

  #applyProgress({ send, delivered }: BroadcastProgress<V>): void {
    for (const { kind, origin, round, value } of send) {
      const body = Object.freeze({ kind, origin, round, value: this.arithmetic.toJson(value) });
      this.sendTo(this.peers, body);
    }
    if (delivered === undefined) return;
    const { origin, round, value } = delivered;
    if (round < this.round) {
      this.irregular.late += 1;
    } else {
      if (round > this.round) this.irregular.early += 1;
      entriesOfRound(this.#delivered, round).set(origin, value);
    }
  }

  /** Stores a report. A report with too few nodes, or with duplicates, comes from a liar. */
  #receiveReport(from: NodeId, round: number, ids: readonly NodeId[]): void {
    const distinct = new Set(ids);
    const isInvalid = distinct.size !== ids.length || ids.some((id) => !this.ids.has(id));
    if (isInvalid || ids.length < quorumOf(this.setting)) {
      this.irregular.malformed += 1;
    } else if (round < this.round) {
      this.irregular.late += 1;
    } else if (entriesOfRound(this.#reports, round).has(from)) {
      this.irregular.duplicate += 1;
    } else {
      entriesOfRound(this.#reports, round).set(from, ids);
    }
  }

  /** Reports the senders of the delivered values, once there are enough. The node's own report counts too. */
  #reportIfReady(): void {
    const delivered = this.#delivered.get(this.round);
    if (!this.isRunning || delivered === undefined) return;
    const reports = entriesOfRound(this.#reports, this.round);
    if (reports.has(this.self) || delivered.size < quorumOf(this.setting)) return;
    const ids = [...delivered.keys()];
    reports.set(this.self, ids);
    this.sendTo(this.peers, Object.freeze({ kind: 'report', round: this.round, ids }));
  }
}

function entriesOfRound<T>(map: Map<number, Map<NodeId, T>>, round: number): Map<NodeId, T> {
  return getOrInsert(map, round, () => new Map());
}

/** Entries by round and node as plain data, for a fingerprint. */
function roundsToJson<T>(
  map: ReadonlyMap<number, ReadonlyMap<NodeId, T>>,
  toJson: (item: T) => Json,
): Json {
  return [...map].map(([round, items]): Json => [
    round,
    [...items].map(([id, item]): Json => [id, toJson(item)]),
  ]);
}

/** More nodes than any experiment has. */
const IDS_MAX = 10_000;

/** A step of the reliable broadcast of `origin`'s value of `round`. */
const step = { origin: asNodeId, ...valueOfRound };

const witnessMessage = messages({
  init: step,
  echo: step,
  ready: step,
  /** The sender has delivered the values of these nodes for `round`. */
  report: { round: asInteger, ids: list(asNodeId, IDS_MAX) },
});
export type WitnessMessage = TypeOf<typeof witnessMessage>;

export const WITNESS_PROTOCOL: RoundProtocol<WitnessMessage> = {
  expects:
    'a message {kind: init | echo | ready, origin, round, value} or {kind: report, round, ids}',
  parse: tryParse(witnessMessage),
  create: (options) => new WitnessProcess(options),
};
