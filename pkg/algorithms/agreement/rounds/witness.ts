/**
 * The witness algorithm: asynchronous approximate agreement with optimal Byzantine resilience (n > 3t).
 *
 * In round h, a node sends its value by reliable broadcast, which prevents Byzantine nodes from equivocating. Once it
 * has delivered n - t values, it reports who sent them. Node j becomes a witness for node i once i has delivered every
 * value that j reported. Node i's round ends when i has n - t witnesses, and i then uses all the values delivered so
 * far. Any two correct nodes share a correct witness, so they share at least n - t values. That's why the range halves
 * with only n > 3t, whereas plain messages require n > 5t.
 *
 * A node that has decided still participates in slower nodes' broadcasts.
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
  /** The delivered values for the current and future rounds, keyed by round. */
  readonly #delivered = new Map<number, Map<NodeId, V>>();
  /** The reports for the current and future rounds. Each node has at most one report per round. */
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
      if (round > this.round) this.countEarly(round);
      entriesOfRound(this.#delivered, round).set(origin, value);
    }
  }

  /** Stores a report. Only a Byzantine node would send a report that has duplicates or lists too few nodes. */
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

  /** Reports whose values this node has delivered, once it has n - t. The node also counts its own report. */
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

/** Converts entries keyed by round and node to plain data for a fingerprint. */
function roundsToJson<T>(
  map: ReadonlyMap<number, ReadonlyMap<NodeId, T>>,
  toJson: (item: T) => Json,
): Json {
  return [...map].map(([round, items]): Json => [
    round,
    [...items].map(([id, item]): Json => [id, toJson(item)]),
  ]);
}

/** The limit on node IDs per report. It's higher than the number of nodes in any experiment. */
const IDS_MAX = 10_000;

/** One step in the reliable broadcast of `origin`'s value for `round`. */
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
