/**
 * Encodes a page in a binary format that compresses well: the JSON length, the JSON, and then the message columns.
 * Each column is stored in byte planes (all the low bytes first), so that similar bytes are adjacent. Times are in
 * hundredths of a millisecond. Each send time is relative to the previous send time, and each receive time is relative
 * to the same message's send time.
 */
import type { MessageFate, Figure, MessageColumns, MessagesFigure, Page } from './page.ts';

const FATES: readonly MessageFate[] = ['received', 'dropped', 'lost', 'open'];
/** Times are rounded to hundredths of a millisecond, because smaller differences wouldn't be visible in a figure. */
const TICKS_PER_MS = 100;
const NUMBER_BYTES = 4;
const NUMBER_MAX = 2 ** 32 - 1;
const COLUMNS = 7;

/** A message diagram as stored in the JSON, without its numeric columns. */
interface PackedMessagesFigure extends Omit<MessagesFigure, 'messages'> {
  readonly messages: Pick<MessageColumns, 'texts' | 'bodies'> & { readonly count: number };
}

type PackedPage = Omit<Page, 'figures'> & {
  readonly figures: readonly (Exclude<Figure, MessagesFigure> | PackedMessagesFigure)[];
};

export function packPage(page: Page): Uint8Array {
  const columns: number[][] = [];
  const figures = page.figures.map((figure) => {
    if (figure.kind !== 'messages') return figure;
    columns.push(...columnsOf(figure.messages));
    const { texts, bodies, from } = figure.messages;
    return { ...figure, messages: { texts, ...(bodies && { bodies }), count: from.length } };
  });
  const packed: PackedPage = { ...page, figures };
  const json = new TextEncoder().encode(JSON.stringify(packed));
  return concatBytes([encodeColumn([json.length]), json, ...columns.map(encodeColumn)]);
}

export function unpackPage(bytes: Uint8Array): Page {
  const [length = 0] = decodeColumn(bytes.subarray(0, NUMBER_BYTES));
  let at = NUMBER_BYTES + length;
  const page: PackedPage = JSON.parse(new TextDecoder().decode(bytes.subarray(NUMBER_BYTES, at)));
  const figures = page.figures.map((figure): Figure => {
    if (figure.kind !== 'messages') return figure;
    const { count, ...labels } = figure.messages;
    const columns = Array.from({ length: COLUMNS }, () => {
      const start = at;
      at += NUMBER_BYTES * count;
      return decodeColumn(bytes.subarray(start, at));
    });
    return { ...figure, messages: { ...labels, ...messagesOf(columns) } };
  });
  return { ...page, figures };
}

function columnsOf(messages: MessageColumns): number[][] {
  const { from, to, sentMs, receivedMs, fate, text, matters } = messages;
  const sent = sentMs.map(toTicks);
  return [
    [...from],
    [...to],
    sent.map((at, i) => at - (sent[i - 1] ?? 0)),
    // Store the latency plus 1, so that 0 can mean that the message never arrived.
    receivedMs.map((at, i) => (at === null ? 0 : 1 + toTicks(at) - (sent[i] ?? 0))),
    fate.map((one) => FATES.indexOf(one)),
    [...text],
    matters.map(Number),
  ];
}

function messagesOf(columns: readonly (readonly number[])[]): Omit<MessageColumns, 'texts'> {
  const [from = [], to = [], deltas = [], latencies = [], fate = [], text = [], matters = []] =
    columns;
  let now = 0;
  const sent = deltas.map((step) => (now += step));
  return {
    from,
    to,
    sentMs: sent.map((at) => at / TICKS_PER_MS),
    receivedMs: latencies.map((time, i) =>
      time === 0 ? null : ((sent[i] ?? 0) + time - 1) / TICKS_PER_MS,
    ),
    fate: fate.map((index) => FATES[index] ?? 'open'),
    text,
    matters: matters.map(Boolean),
  };
}

function toTicks(ms: number): number {
  return Math.round(ms * TICKS_PER_MS);
}

function encodeColumn(numbers: readonly number[]): Uint8Array {
  const bytes = new Uint8Array(NUMBER_BYTES * numbers.length);
  for (const [i, number] of numbers.entries()) {
    const whole = Math.min(NUMBER_MAX, Math.max(0, number));
    for (let byte = 0; byte < NUMBER_BYTES; byte++) {
      // There's no need to mask the value, because a Uint8Array keeps only the lowest eight bits.
      bytes[byte * numbers.length + i] = whole >>> (8 * byte);
    }
  }
  return bytes;
}

function decodeColumn(bytes: Uint8Array): number[] {
  const count = bytes.length / NUMBER_BYTES;
  return Array.from({ length: count }, (_, i) => {
    let number = 0;
    for (let byte = 0; byte < NUMBER_BYTES; byte++) {
      number |= (bytes[byte * count + i] ?? 0) << (8 * byte);
    }
    return number >>> 0;
  });
}

function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}
