/** The messages in flight during a simulated run. In the debugger, the user can choose which one arrives next. */
import { MessageReader, type TracedMessage } from '../../trace/messages.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { formatFields, formatInline } from './inline-format.ts';
import type { Steps } from './steps.ts';

export type { Delivery } from '../../sim/deliveries.ts';

export interface Flight {
  /** The message's ID in `network.deliveries`. */
  readonly id: number;
  readonly from: string;
  readonly to: string;
  readonly sentMs: number;
  /** Null if the message never arrived. */
  readonly receivedMs: number | null;
  /** A description, such as `value (round: 1, value: 0.4)`. */
  readonly text: string;
}

/**
 * @param records All of a simulated run's records, in order.
 * @returns the messages that are in flight during the steps in `kept`.
 */
export function flightsOf(records: readonly TraceRecord[], { kept }: Steps): readonly Flight[] {
  const [fromMs, untilMs] = [kept[0]?.atMs ?? 0, kept.at(-1)?.atMs ?? 0];
  const flights: Flight[] = [];
  const reader = new MessageReader((message: TracedMessage) => {
    const { id, from, to, sentMs, receivedMs, body } = message;
    const isSeen = sentMs <= untilMs && (receivedMs ?? Infinity) >= fromMs;
    if (id === undefined || !isSeen) return;
    const { kind, ...fields } = body;
    const text = `${formatInline(kind)} ${formatFields(fields)}`;
    flights.push({ id, from, to, sentMs, receivedMs, text });
  });
  for (const record of records) reader.observe(record);
  reader.end();
  return flights.toSorted((a, b) => a.id - b.id);
}
