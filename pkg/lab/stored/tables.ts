/**
 * Converts a trace to tables: `messages`, `rounds` (a row per node and round), `rumors` (a row per node and rumor), and
 * `events` (everything else). The result's `curves` are a table too. Tables with no rows are omitted.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import { MessageReader } from '../../trace/messages.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { recordedMs } from '../../trace/recorder.ts';
import type { Result } from '../../experiment/experiment.ts';
import { MESSAGE_FACTS } from '../../trace/facts.ts';
import { numberOf } from '../../core/rounding.ts';

export const TABLE_NAMES = ['rounds', 'events', 'messages', 'rumors', 'curves'] as const;

interface ExportRow {
  readonly table: (typeof TABLE_NAMES)[number];
  /** Values by column name. Every row in a table has the same columns in the same order. */
  readonly cells: Readonly<Record<string, unknown>>;
}

/** The record kinds that hold a node's value at the start of a round or after an averaging cycle. */
const ROUND_KINDS: ReadonlySet<string> = new Set(['round', 'average', 'estimate']);

const COMMON_FIELDS: ReadonlySet<string> = new Set(['node', 'seq', 'at', 'kind', 'round', 'cycle']);

/** @param result Provides each node's `fate`. */
export function* rowsOf(records: Iterable<TraceRecord>, result: Result): Generator<ExportRow> {
  const rows: ExportRow[] = [];
  const partialField = (round: Json | undefined): object =>
    result.experiment === 'agreement' && result.roundsToAgreement !== undefined
      ? { partial: Number(result.rounds[Number(round)]?.partial === true) }
      : {};
  const add = (table: ExportRow['table'], cells: ExportRow['cells']): void =>
    void rows.push({ table, cells });
  const nodes: readonly { readonly id: NodeId; readonly fate: string }[] =
    'nodes' in result ? result.nodes : [];
  const fates = new Map(nodes.map(({ id, fate }) => [id, fate]));
  const messages = new MessageReader(({ body, ...message }) => {
    const { kind = null, round = null, value = null } = body;
    const { from, to, id, sentMs, receivedMs, fate } = message;
    const content = { kind, round, value: plainValue(value), body };
    add('messages', { from, to, id, sent_ms: sentMs, received_ms: receivedMs, fate, ...content });
  });
  const rumors = new RumorReader((cells) => add('rumors', cells));
  for (const record of records) {
    const { node, at, kind } = record;
    messages.observe(record);
    if (ROUND_KINDS.has(kind)) {
      const round = record['round'] ?? record['cycle'];
      add('rounds', {
        round,
        node,
        fate: fates.get(node),
        at_ms: at,
        ...valuesOf(record),
        ...partialField(round),
      });
    } else if (!rumors.observe(record) && !MESSAGE_FACTS.has(kind)) {
      const { node: _node, seq: _seq, at: _at, kind: _kind, ...data } = record;
      if (kind !== 'run') add('events', { node, at_ms: at, kind, data });
    }
    yield* rows.splice(0);
  }
  messages.end();
  rumors.end();
  for (const [curve, values] of Object.entries(result.curves ?? {}))
    for (const [step, value] of values.entries()) add('curves', { curve, step, value });
  yield* rows;
}

/** Produces a row for each node that publishes or receives a rumor. */
class RumorReader {
  readonly #add: (cells: ExportRow['cells']) => void;
  readonly #publishedAt = new Map<Json | undefined, number>();
  /** Deliveries that the trace lists before their rumor was published. Clock skew between processes causes this. */
  #early: TraceRecord[] = [];

  constructor(add: (cells: ExportRow['cells']) => void) {
    this.#add = add;
  }

  observe(record: TraceRecord): boolean {
    const { kind, at, id } = record;
    if (kind === 'publish') {
      this.#publishedAt.set(id, at);
      this.#addRow({ ...record, from: null, hops: 0 });
      const early = this.#early;
      this.#early = early.filter((other) => other['id'] !== id);
      for (const other of early) if (other['id'] === id) this.#addRow(other);
    } else if (kind === 'deliver') {
      if (this.#publishedAt.has(id)) this.#addRow(record);
      else this.#early.push(record);
    }
    return kind === 'publish' || kind === 'deliver';
  }

  end(): void {
    for (const record of this.#early) this.#addRow(record);
  }

  #addRow({ node, at, id, from, hops }: TraceRecord): void {
    const begun = this.#publishedAt.get(id);
    const after = begun === undefined ? null : recordedMs(at - begun);
    this.#add({ rumor: id, node, from, hops, at_ms: at, after_ms: after });
  }
}

/** Returns a record's scalar fields. A point gets one column per coordinate. */
function valuesOf(record: TraceRecord): Readonly<Record<string, unknown>> {
  const cells: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(record)) {
    if (COMMON_FIELDS.has(name)) continue;
    if (name === 'value' && Array.isArray(value)) {
      for (const [index, part] of value.entries()) {
        cells[`value_${index + 1}`] = plainValue(part);
      }
    } else if (typeof value !== 'object') {
      cells[name] = plainValue(value);
    }
  }
  return cells;
}

/** Converts an exact fraction, which is a string in the trace, to a number. */
function plainValue(value: unknown): unknown {
  return numberOf(value) ?? value;
}
