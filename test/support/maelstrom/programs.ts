/** Simulated nodes for each workload. The nodes share their state, so they're correct unless a test injects a bug. */
import type { BigJson } from '../../../pkg/maelstrom/json.ts';
import type { Body, Message } from '../../../pkg/maelstrom/message.ts';
import type { NodeProgram } from './session.ts';

/** Creates a program that replies to each request with the result of `answer`. */
function answering(answer: (body: Body, message: Message) => Body): NodeProgram {
  return (node) => (message) => node.reply(message, answer(message.body, message));
}

/**
 * Generates unique IDs from a shared counter.
 * @param repeatAfter The number of IDs after which the counter wraps around.
 */
export function ids(repeatAfter = Infinity): NodeProgram {
  let next = 0;
  return answering(() => ({ type: 'generate_ok', id: next++ % repeatAfter }));
}

/**
 * Implements a set that all nodes share.
 * @param loses Selects additions to acknowledge but discard.
 */
export function sets(loses: (element: BigJson) => boolean = () => false): NodeProgram {
  const elements: BigJson[] = [];
  return answering((body) => {
    if (body.type === 'read') return { type: 'read_ok', value: [...elements] };
    const element = body['element'] ?? null;
    if (!loses(element)) elements.push(element);
    return { type: 'add_ok' };
  });
}

/**
 * Implements a counter that all nodes share.
 * @param factor Multiplies each delta.
 */
export function sums(factor = 1): NodeProgram {
  let sum = 0;
  return answering((body) => {
    if (body.type === 'read') return { type: 'read_ok', value: sum };
    sum += factor * Number(body['delta']);
    return { type: 'add_ok' };
  });
}

/**
 * Implements a key-value store that all nodes share.
 * @param stale Selects, by index, the reads that return an older value.
 */
export function registers(stale: (read: number) => boolean = () => false): NodeProgram {
  const values = new Map<BigJson, BigJson[]>();
  let reads = 0;
  return answering((body) => {
    const { key = null, value = null, from, to = null } = body;
    const versions = values.get(key) ?? [];
    const current = versions.at(-1);
    const write = (written: BigJson): void => void values.set(key, [...versions, written]);
    switch (body.type) {
      case 'write':
        write(value);
        return { type: 'write_ok' };
      case 'cas':
        if (current === undefined) return { type: 'error', code: 20, text: 'no such key' };
        if (current !== from) return { type: 'error', code: 22, text: 'another value' };
        write(to);
        return { type: 'cas_ok' };
      default:
        if (current === undefined) return { type: 'error', code: 20, text: 'no such key' };
        return {
          type: 'read_ok',
          value: (stale(reads++) ? versions.at(-3) : undefined) ?? current,
        };
    }
  });
}

/**
 * Runs transactions serially on a store that all nodes share.
 * @param forgets Selects writes to discard.
 */
export function transactions(forgets: (write: number) => boolean = () => false): NodeProgram {
  const values = new Map<BigJson, BigJson>();
  let writes = 0;
  const apply = ([f, key = null, value = null]: readonly BigJson[]): BigJson => {
    const current = values.get(key) ?? null;
    if (f === 'r') return ['r', key, current];
    const list = Array.isArray(current) ? current : [];
    const next = f === 'append' ? [...list, value] : value;
    if (!forgets(writes++)) values.set(key, next);
    return [f ?? null, key, value];
  };
  return answering((body) => ({
    type: 'txn_ok',
    txn: (body['txn'] as readonly (readonly BigJson[])[]).map(apply),
  }));
}

/**
 * Implements Kafka-style logs that all nodes share.
 * @param loses Selects messages to acknowledge but discard.
 */
export function logs(loses: (sent: number) => boolean = () => false): NodeProgram {
  const messages = new Map<string, [number, BigJson][]>();
  const committed = new Map<string, number>();
  let sent = 0;
  const from = ([key, offset]: readonly [string, number]) =>
    [key, (messages.get(key) ?? []).filter(([at]) => at >= offset).slice(0, 20)] as const;
  return answering((body) => {
    const offsets = Object.entries((body['offsets'] ?? {}) as Readonly<Record<string, number>>);
    switch (body.type) {
      case 'send': {
        const key = body['key'] as string;
        const log = messages.get(key) ?? [];
        messages.set(key, log);
        const offset = (log.at(-1)?.[0] ?? -1) + 1;
        log.push([offset, body['msg'] ?? null]);
        if (loses(sent++)) log.splice(-1, 1, [offset, 'lost']);
        return { type: 'send_ok', offset };
      }
      case 'poll':
        return { type: 'poll_ok', msgs: Object.fromEntries(offsets.map(from)) };
      case 'commit_offsets':
        for (const [key, offset] of offsets) committed.set(key, offset);
        return { type: 'commit_offsets_ok' };
      default: {
        const known = [...committed].filter(([key]) =>
          (body['keys'] as readonly string[]).includes(key),
        );
        return { type: 'list_committed_offsets_ok', offsets: Object.fromEntries(known) };
      }
    }
  });
}
