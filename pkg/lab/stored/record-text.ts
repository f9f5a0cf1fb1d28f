/** Describes a record in a few words, for viewers that show one line per event. */
import type { Json } from '../../core/json.ts';
import { bodyOf } from '../../trace/messages.ts';
import type { TraceRecord } from '../../trace/record.ts';

/** Fields that are shown elsewhere or are too long for one line. */
const LEFT_OUT: ReadonlySet<string> = new Set(['node', 'seq', 'at', 'kind', 'body', 'copies']);

/** Formats a record, such as `round 3 value 0.5` or `send value to n2: round 3 value 0.5`. */
export function recordText(record: TraceRecord): string {
  const { kind, to, from } = record;
  const { kind: name = 'message', ...content } = bodyOf(record);
  const peer = kind === 'receive' ? `from ${scalar(from)}` : `to ${scalar(to)}`;
  const isMessage = kind === 'send' || kind === 'drop' || kind === 'receive';
  if (!isMessage) {
    // Avoid repeating the kind, as in `round round 3`.
    const [first = '', ...more] = fields(record);
    return [kind, first.startsWith(`${kind} `) ? first.slice(kind.length + 1) : first, ...more]
      .join(' ')
      .trim();
  }
  const about = fields(content);
  return `${kind} ${scalar(name)} ${peer}${about.length === 0 ? '' : `: ${about.join(' ')}`}`;
}

/** Formats the scalar fields, skipping lists and objects. */
function fields(data: Readonly<Record<string, Json>>): readonly string[] {
  return Object.entries(data).flatMap(([name, value]) => {
    const text = LEFT_OUT.has(name) ? '' : scalar(value);
    return text === '' ? [] : [`${name} ${text}`];
  });
}

function scalar(value: Json | undefined): string {
  if (value === undefined || value === null || typeof value === 'object') return '';
  return String(value).replaceAll(/\s+/g, ' ').slice(0, 60);
}
