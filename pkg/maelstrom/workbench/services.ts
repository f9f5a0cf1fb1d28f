/**
 * The services that the runner provides to nodes: three key-value stores and a timestamp oracle. Nodes address them by
 * name. Source: Maelstrom's `service.clj`.
 */
import { jsonText, type BigJson, canonicalJson } from '../json.ts';
import { errorBody } from '../errors.ts';
import type { AnyBody, Body } from '../message.ts';
import { type Random, pick } from '../../core/random.ts';
import type { Network } from './network/network.ts';
import type { RoutedMessage } from './network/routed-message.ts';

/** Handles one request at a time and returns the response body, without `in_reply_to`. */
export type WorkbenchService = (src: string, request: AnyBody) => Body;

export const SERVICES: Readonly<Record<string, (random: Random) => WorkbenchService>> = {
  'lin-kv': linearizableKv,
  'seq-kv': sequentialKv,
  'lww-kv': lastWriteWinsKv,
  'lin-tso': timestampOracle,
};

/**
 * Connects the services to a run's network. Service messages have the same latency as node messages.
 * @param onReply Called when a node sends a response to a service. The service doesn't reply, because that could loop.
 */
export function startServices(
  network: Network,
  random: Random,
  onReply: (envelope: RoutedMessage) => void,
): void {
  for (const [name, create] of Object.entries(SERVICES)) {
    const service = create(random.fork(name));
    network.register(name, (envelope) => {
      const { src, body } = envelope.message;
      if (isReply(body)) return onReply(envelope);
      // Don't respond if the sender never existed or has since gone away.
      if (!network.hasEndpoint(src)) return;
      const { msg_id: msgId } = body;
      const reply = {
        ...service(src, body),
        ...(msgId !== undefined && { in_reply_to: msgId }),
      };
      network.send({ src: name, dest: src, body: reply });
    });
  }
}

/** Detects responses. Some libraries set `in_reply_to` on requests too, so we rule out known request types first. */
function isReply({ type, in_reply_to: id = null }: AnyBody): boolean {
  const name = typeof type === 'string' ? type : '';
  if (['read', 'write', 'cas', 'ts'].includes(name)) return false;
  return name === 'error' || name.endsWith('_ok') || id !== null;
}

/** Implements `lin-kv`, a linearizable store, as a single map that handles one request at a time. */
function linearizableKv(): WorkbenchService {
  const values = new Map<string, BigJson>();
  return (_src, request) => {
    const { written, reply } = applyKvRequest((key) => values.get(key), request, { creates: true });
    if (written !== undefined) values.set(written.key, written.value);
    return reply;
  };
}

const STATES_KEPT = 32;

/**
 * Implements `seq-kv`, a sequentially consistent store that keeps its last 32 states. A read-only request may see a
 * stale state, but never one older than its sender last saw. Requests that change a value run against the newest state.
 */
function sequentialKv(random: Random): WorkbenchService {
  /** The versions of each key, oldest first, tagged with the state that wrote them. */
  const versions = new Map<string, { readonly state: number; readonly value: BigJson }[]>();
  /** The number of the newest state, which equals the number of writes so far. */
  let newest = 0;
  /** The latest state that each sender has seen. */
  const seen = new Map<string, number>();
  const lookUp = (key: string, state: number): BigJson | undefined =>
    versions.get(key)?.findLast((version) => version.state <= state)?.value;
  const handleAt = (state: number, request: AnyBody): KvOutcome =>
    applyKvRequest((key) => lookUp(key, state), request, { creates: true });
  const changes = ({ written }: KvOutcome, state: number): boolean =>
    written !== undefined && jsonText(lookUp(written.key, state)) !== jsonText(written.value);
  const write = (key: string, value: BigJson): void => {
    const older = versions.get(key) ?? [];
    // Drop old versions that can no longer be read, but keep the version that's visible in the oldest retained state.
    const oldestReadable = older.findLastIndex(({ state }) => state <= newest - STATES_KEPT + 1);
    versions.set(key, [...older.slice(Math.max(0, oldestReadable)), { state: newest, value }]);
  };
  return (src, request) => {
    const oldest = Math.max(seen.get(src) ?? 0, newest - STATES_KEPT + 1);
    const state = oldest + random.integer(newest - oldest + 1);
    const tried = handleAt(state, request);
    if (!changes(tried, state)) {
      seen.set(src, state);
      return tried.reply;
    }
    const { written, reply } = handleAt(newest, request);
    // The request ran against the newest state, so the sender has now seen that state even if nothing changed.
    seen.set(src, ++newest);
    if (written !== undefined) write(written.key, written.value);
    return reply;
  };
}

/** Maelstrom's code uses two replicas, although its documentation says five. */
const REPLICAS = 2;

interface Replica {
  clock: number;
  readonly entries: Map<string, { readonly time: number; readonly value: BigJson }>;
}

/**
 * Implements `lww-kv`, an eventually consistent store with two replicas. Before each request, one random replica is
 * merged into another (or itself), and the later Lamport timestamp wins. A random replica then handles the request.
 */
function lastWriteWinsKv(random: Random): WorkbenchService {
  const replicas = Array.from({ length: REPLICAS }, (): Replica => ({
    clock: 0,
    entries: new Map(),
  }));
  return (_src, request) => {
    mergeReplica(pick(replicas, random), pick(replicas, random));
    const replica = pick(replicas, random);
    const lookUp = (key: string): BigJson | undefined => replica.entries.get(key)?.value;
    const { written, reply } = applyKvRequest(lookUp, request, { creates: false });
    if (written !== undefined)
      replica.entries.set(written.key, { time: replica.clock++, value: written.value });
    return reply;
  };
}

/** Merges one replica into another. If two writes have the same timestamp, the source wins. */
function mergeReplica(source: Replica, into: Replica): void {
  into.clock = Math.max(into.clock, source.clock);
  for (const [key, entry] of source.entries) {
    const own = into.entries.get(key);
    if (own === undefined || own.time <= entry.time) into.entries.set(key, entry);
  }
}

/** Implements `lin-tso`, a timestamp oracle that returns 0, 1, 2, and so on for successive requests. */
function timestampOracle(): WorkbenchService {
  let next = 0;
  return (_src, { type }) =>
    type === 'ts' ? { type: 'ts_ok', ts: next++ } : notSupportedError(type);
}

/** The response to a request, and the write that the store must apply. */
interface KvOutcome {
  /** The key and its new value, if the request writes. */
  readonly written?: { readonly key: string; readonly value: BigJson };
  readonly reply: Body;
}

/**
 * Evaluates a `read`, `write`, or `cas` request for any of the key-value stores, without modifying the store.
 * @param lookUp Returns the value for a key. Keys can be any JSON value, so they're passed as canonical JSON.
 * @param options.creates Whether `cas` supports `create_if_not_exists`.
 */
function applyKvRequest(
  lookUp: (key: string) => BigJson | undefined,
  request: AnyBody,
  { creates }: { readonly creates: boolean },
): KvOutcome {
  const key = canonicalJson(request['key'] ?? null);
  const current = lookUp(key);
  const { type } = request;
  if (typeof type !== 'string') return { reply: notSupportedError(type) };
  switch (type) {
    case 'read':
      return {
        reply: current === undefined ? keyMissingError() : { type: 'read_ok', value: current },
      };
    case 'write':
      return writeAndReply('write_ok', key, request['value']);
    case 'cas':
      if (current === undefined) {
        const create = creates && request['create_if_not_exists'] === true;
        return create ? writeAndReply('cas_ok', key, request['to']) : { reply: keyMissingError() };
      }
      if (canonicalJson(current) !== canonicalJson(request['from'] ?? null)) {
        const text = `current value ${canonicalJson(current)} is not ${canonicalJson(request['from'] ?? null)}`;
        return { reply: errorBody('precondition-failed', text) };
      }
      return writeAndReply('cas_ok', key, request['to']);
    default:
      return { reply: notSupportedError(type) };
  }
}

function writeAndReply(type: string, key: string, value: BigJson | undefined): KvOutcome {
  return { written: { key, value: value ?? null }, reply: { type } };
}

function notSupportedError(type: BigJson | undefined): Body {
  return errorBody('not-supported', `This service doesn't support ${jsonText(type)} requests`);
}

function keyMissingError(): Body {
  return errorBody('key-does-not-exist', 'key does not exist');
}
