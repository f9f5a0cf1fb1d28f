/** Converts rounds and decisions into markers for the space-time diagram. */
import { countOf } from '../../checkers/record-fields.ts';
import { quote } from '../../core/wording.ts';
import { digitsFor } from '../../core/digits.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import type { NodeEvent } from '../../report/page.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { type PairedMessage, usedValuesOf } from './paired-messages.ts';
import { numberOf, formatShort } from '../../core/rounding.ts';
import { indicesById, roundPageMs } from './time-axis.ts';
import type { ReceivedValueJson } from '../../algorithms/agreement/facts.ts';
import { COORDINATES_SHOWN } from '../../algorithms/vectors/vector.ts';
import type { ValuedEvent } from './messages-figure.ts';

/** The maximum number of digits in a round number that fits inside a marker. */
const LABEL_CHARS_MAX = 2;

/** The default number of digits. More are shown if they're needed to tell values apart. */
const DIGITS = 4;

/** @param resolution The smallest difference between values that must remain visible. */
export function roundEventsOf(
  ids: readonly NodeId[],
  records: readonly TraceRecord[],
  resolution = 1,
): readonly ValuedEvent[] {
  const indices = indicesById(ids);
  return records.flatMap((record): ValuedEvent[] => {
    const step = eventOf(record, resolution);
    const { node: id } = record;
    const node = indices.get(id);
    if (step === undefined || node === undefined) return [];
    const { label = '', text, role } = step;
    return [
      {
        node,
        atMs: roundPageMs(record.at),
        label,
        text: `${id} ${text}`,
        role,
        value: record['value'],
      },
    ];
  });
}

function eventOf(
  record: TraceRecord,
  resolution: number,
):
  | { readonly label?: string; readonly text: string; readonly role: NodeEvent['role'] }
  | undefined {
  const { kind, value } = record;
  if (kind === 'decide')
    return { text: `decides on ${stepValueText(value, resolution)}`, role: 'decision' };
  const round = countOf(record['round']);
  if (kind !== 'round' || round === undefined) return undefined;
  const label = String(round).length <= LABEL_CHARS_MAX ? String(round) : '';
  return {
    label,
    text: `starts round ${round} with the value ${stepValueText(value, resolution)}`,
    role: 'round',
  };
}

/** Formats a value or a point's coordinates. Integers may be IDs, so they're printed in full. */
export function stepValueText(value: Json | undefined, resolution = 1): string {
  if (Array.isArray(value)) {
    const shown = value.slice(0, COORDINATES_SHOWN).map((each) => stepValueText(each, resolution));
    return `(${shown.join(', ')}${value.length > shown.length ? ', ...' : ''})`;
  }
  const number = numberOf(value);
  if (number === undefined) return JSON.stringify(value ?? null);
  return formatShort(number, digitsFor(number, resolution, DIGITS));
}

/**
 * Returns a predicate that reports whether a message's receiver used the sender's value for that round.
 * @param recordKind See `inferMessages`.
 */
export function wasValueUsedIn(
  records: readonly TraceRecord[],
  recordKind: 'round' | 'adjust' = 'round',
): (message: PairedMessage) => boolean {
  // The values used by each receiver in each round. The set of senders is built lazily.
  const uses = new Map<
    string,
    { readonly heard: readonly ReceivedValueJson[]; senders?: Set<NodeId> }
  >();
  for (const record of records) {
    const { round, heard } = usedValuesOf(record, recordKind);
    if (heard.length === 0) continue;
    const key = `${record.node} ${round}`;
    uses.set(key, { heard: uses.get(key)?.heard.concat(heard) ?? heard });
  }
  return ({ from, to, body }) => {
    const use = uses.get(`${to} ${quote(body['round'])}`);
    if (use === undefined) return false;
    use.senders ??= new Set(use.heard.map(([sender]) => sender));
    return use.senders.has(from);
  };
}
