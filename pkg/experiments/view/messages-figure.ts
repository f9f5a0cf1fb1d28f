/** The space-time diagram of a run of any kind: its messages, and what happened to its nodes. */
import { idOf, objectOf } from '../../checkers/record-fields.ts';
import { count, quote } from '../../checkers/wording.ts';
import { digitsFor } from '../../core/digits.ts';
import { MASTER, type NodeId } from '../../core/ids.ts';
import type { Json, JsonObject } from '../../core/json.ts';
import type { MessagesFigure, NodeEvent, Role } from '../../report/page.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { deathTimes } from './dead-nodes.ts';
import { pairMessages, type PairedMessage, type PairedMessages } from './paired-messages.ts';
import { formatShort } from '../../checkers/rounding.ts';
import { bandsOf, endMsOf, indicesById, roundPageMs } from './timeline.ts';

/** A page with more messages would be slow to load. */
const MESSAGES_MAX = 200_000;

/** The same limit for the marked steps of nodes. */
const EVENTS_MAX = 20_000;

/** The most messages that remain distinguishable in one view. */
const VISIBLE_MESSAGES_MAX = 600;

/** Digits shown for a number, unless the differences need more. */
const DIGITS = 5;

/** The longest text of a message. */
const TEXT_CHARS_MAX = 80;

interface MessagesOptions {
  readonly ids: readonly NodeId[];
  readonly liars?: readonly NodeId[];
  readonly events: readonly NodeEvent[];
  /** Whether a message had an effect, and is drawn bold. Called for each received message, in order of sending. */
  readonly matters: (message: PairedMessage) => boolean;
  /** Reconstructs messages from other records, for traces that have no message records. */
  readonly inferred?: () => readonly PairedMessage[];
  /** The fields of a message that its text shows. Default: all but `kind` and `type`. */
  readonly fields?: readonly string[];
  /** The smallest difference that must remain visible in numbers. Default: 1, because integers may be identifiers. */
  readonly resolution?: number;
  /** What a bold message is, for the caption: `a value that was used`. */
  readonly meaning: string;
}

/** @returns undefined if there are neither messages nor steps to show. */
export function messagesFigure(
  records: readonly TraceRecord[],
  options: MessagesOptions,
): MessagesFigure | undefined {
  const { ids, liars = [], events, matters, fields, meaning } = options;
  const indices = indicesById(ids);
  const bands = bandsOf(records, indices);
  const endMs = endMsOf(records);
  const firstFault = bands.reduce((first, { from }) => Math.min(first, from), Infinity);
  const fromMs = firstFault === Infinity ? 0 : firstFault;
  const recorded = pairMessages(records, { fromMs, max: MESSAGES_MAX });
  const areRecorded = recorded.sent > 0;
  const { shown, sent, dropped } = areRecorded
    ? recorded
    : fromInferred(options.inferred?.() ?? []);
  if (sent === 0 && events.length === 0) return undefined;
  const dead = new Set(
    bands.flatMap((band) => (band.role === 'dead' && band.until === endMs ? band.nodes : [])),
  );
  const roleOf = (id: NodeId, index: number): Role =>
    liars.includes(id) ? 'faulty' : dead.has(index) ? 'crashed' : 'correct';
  const texts = new MessageTexts(fields, options.resolution ?? 1);
  const mattered = shown.map((message) => message.fate === 'received' && matters(message));
  return {
    kind: 'messages',
    title: titleOf(sent, dropped, areRecorded),
    caption: [
      'Each row is a node, and time runs to the right.',
      areRecorded
        ? `Each slanted line is a message, and a bold one is ${meaning}.`
        : sent > 0
          ? 'Messages were not recorded. A line leads from the moment when a value was ready to the moment when another node used it.'
          : hasSent(records)
            ? 'Messages were not recorded. To see them, run it again with --set trace.level=full.'
            : 'No message is known.',
      ...(shown.length < sent ? [`${shown.length} of ${sent} messages are shown.`] : []),
      ...(events.length > EVENTS_MAX ? [`Only the first ${EVENTS_MAX} steps are marked.`] : []),
    ].join(' '),
    nodes: ids.map((id, index) => ({ id, role: roleOf(id, index) })),
    endMs,
    mattered: meaning,
    ...initialWindow(shown, fromMs),
    messages: {
      from: shown.map(({ from }) => indices.get(from) ?? 0),
      to: shown.map(({ to }) => indices.get(to) ?? 0),
      sentMs: shown.map(({ sentMs }) => roundPageMs(sentMs)),
      receivedMs: shown.map(({ receivedMs }) =>
        receivedMs === null ? null : roundPageMs(receivedMs),
      ),
      fate: shown.map(({ fate }) => fate),
      text: shown.map(({ body }) => texts.indexOf(body)),
      matters: mattered,
      texts: texts.all,
    },
    bands,
    events: events.slice(0, EVENTS_MAX).map(withTrueDeathTime(records, indices)),
  };
}

/** Returns a function that moves a crash marker from when the master noticed the death to when it happened. */
function withTrueDeathTime(
  records: readonly TraceRecord[],
  indices: ReadonlyMap<NodeId, number>,
): (event: NodeEvent) => NodeEvent {
  const times = new Map<string, number>();
  for (const [{ id, at }, happened] of deathTimes(records)) {
    const index = indices.get(idOf(id) ?? MASTER);
    times.set(`${index} ${roundPageMs(at)}`, roundPageMs(happened));
  }
  return (event) => {
    if (event.role !== 'crash') return event;
    return { ...event, atMs: times.get(`${event.node} ${event.atMs}`) ?? event.atMs };
  };
}

/** Whether any node's counts include a sent message. */
function hasSent(records: readonly TraceRecord[]): boolean {
  return records.some(({ kind, sent }) => kind === 'counts' && sent !== 0);
}

function fromInferred(messages: readonly PairedMessage[]): PairedMessages {
  return { shown: messages.slice(0, MESSAGES_MAX), sent: messages.length, dropped: 0 };
}

/** The time window that the diagram shows first, if there are too many messages to show all at once. */
function initialWindow(
  messages: readonly PairedMessage[],
  fromMs: number,
): Pick<MessagesFigure, 'from'> {
  if (messages.length <= VISIBLE_MESSAGES_MAX) return {};
  const wanted = messages.findIndex(({ sentMs }) => sentMs >= fromMs);
  const last = messages.length - 1 - VISIBLE_MESSAGES_MAX;
  const first = wanted < 0 ? last : Math.min(wanted, last);
  const [from = 0, until = 0] = [first, first + VISIBLE_MESSAGES_MAX].map(
    (place) => messages[place]?.sentMs,
  );
  return from < until ? { from: [from, until] } : {};
}

function titleOf(sent: number, dropped: number, areRecorded: boolean): string {
  if (sent === 0) return 'What happened on each node';
  const messages = count(sent, 'message');
  if (!areRecorded) return `The ${count(sent, 'value')} that nodes used`;
  return dropped === 0 ? messages : `${messages}, ${dropped} of them lost through planned faults`;
}

/** The texts of the messages, each stored once and referred to by its index. */
class MessageTexts {
  readonly all: string[] = [];
  readonly #indices = new Map<string, number>();
  readonly #fields: readonly string[] | undefined;
  readonly #resolution: number;

  constructor(fields: readonly string[] | undefined, resolution: number) {
    this.#fields = fields;
    this.#resolution = resolution;
  }

  indexOf(body: JsonObject): number {
    const text = this.#textOf(body);
    const known = this.#indices.get(text);
    if (known !== undefined) return known;
    this.#indices.set(text, this.all.length);
    return this.all.push(text) - 1;
  }

  /** The kind, followed by the fields. Some messages are envelopes, with their content in `body`. */
  #textOf({ kind, body, ...rest }: JsonObject): string {
    const content = objectOf(body) ?? (body === undefined ? rest : { says: body });
    const fields =
      this.#fields ?? Object.keys(content).filter((name) => !KIND_FIELDS.includes(name));
    const parts = fields.flatMap((name) => {
      const value = content[name];
      return value === undefined ? [] : [`${name} ${valueText(value, this.#resolution)}`];
    });
    const text = [quote(kind).replaceAll(' ', '-'), parts.join(', ')].join(' ').trim();
    return text.length <= TEXT_CHARS_MAX ? text : `${text.slice(0, TEXT_CHARS_MAX - 1)}…`;
  }
}

/** Fields that only repeat the kind of a message. */
const KIND_FIELDS: readonly string[] = ['kind', 'type'];

function valueText(value: Json, resolution: number): string {
  return typeof value === 'number'
    ? formatShort(value, digitsFor(value, resolution, DIGITS))
    : quote(value);
}
