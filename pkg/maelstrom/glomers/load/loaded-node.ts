/**
 * Runs a challenge 3 node and its clients as a single process in a broadcast experiment. The clients are local, so each
 * request completes within one step, and only messages between nodes use the network. Each operation emits an event:
 *
 *     {kind: 'operation', f: 'broadcast' | 'read', value}
 */
import { millis, nodeId, type Millis, type NodeId } from '../../../core/ids.ts';
import type { Json, JsonObject } from '../../../core/json.ts';
import type { Effect, Event, Process } from '../../../core/process.ts';
import type { Random } from '../../../core/random.ts';
import type { Body } from '../../message.ts';
import { envelope, type Envelope } from '../../node/envelope.ts';
import { Node } from '../../node/node.ts';
import { isPayload } from '../../../algorithms/gossip/rumor.ts';
import { GLOMERS } from '../registry.ts';
import type { BroadcastPlan, ClientOperation } from './plan.ts';
import { type FactOf, anyJson, declareFacts } from '../../../wire/facts.ts';
import { asBoolean, oneOf, optional } from '../../../wire/schema.ts';

interface LoadedNodeOptions {
  readonly self: NodeId;
  readonly plan: BroadcastPlan;
  readonly random: Random;
}

const CLIENT = nodeId('c0');
const OPERATION_TIMER = 'operation';

export const CLIENT_FACTS = declareFacts({
  /**
   * The node responded to a client. `value` holds the broadcast value, or the values that a read returned. With
   * `isAddition`, the read also returned all that the node's previous read did.
   */
  operation: { f: oneOf('broadcast', 'read'), value: anyJson, isAddition: optional(asBoolean) },
});

/** Returns the rest of `values` if they start with `earlier`. */
export function valuesAfter<T>(
  earlier: readonly unknown[],
  values: readonly T[],
): readonly T[] | undefined {
  for (let i = 0; i < earlier.length; i++) if (earlier[i] !== values[i]) return undefined;
  return values.slice(earlier.length);
}

export class LoadedNode implements Process<Envelope> {
  readonly #options: LoadedNodeOptions;
  /** The operations that are still to come, with the next one last. */
  #operations: ClientOperation[];
  #lastRead: readonly unknown[] | undefined;
  #node: Node | undefined;
  /** Messages that arrived before the node started. */
  #beforeStart: Event<Envelope>[] = [];

  constructor(options: LoadedNodeOptions) {
    this.#options = options;
    const { self, plan } = options;
    this.#operations = plan.operations.filter(({ node }) => node === self).toReversed();
  }

  step(event: Event<Envelope>, now: Millis): readonly Effect<Envelope>[] {
    if (event.kind === 'start') return this.#start(now);
    if (this.#node === undefined) {
      this.#beforeStart.push(event);
      return [];
    }
    if (event.kind === 'timer' && event.timer === OPERATION_TIMER)
      return this.#performDueOperations(now);
    return this.#node.step(event, now);
  }

  view(): JsonObject {
    return this.#node?.view() ?? {};
  }

  /** Creates the node. A restarted process skips any operations that are already overdue. */
  #start(now: Millis): Effect<Envelope>[] {
    const { self, plan, random } = this.#options;
    const program = GLOMERS.get('broadcast')?.get(plan.variant) ?? (() => {});
    const incarnation = Math.floor(now);
    this.#node = new Node({ self, ids: plan.ids, incarnation, random }, program);
    this.#operations = this.#operations.filter(({ atMs }) => atMs >= now);
    const { effects } = this.#request({ type: 'topology', topology: { ...plan.topology } }, now);
    for (const event of this.#beforeStart) effects.push(...this.step(event, now));
    this.#beforeStart = [];
    return [...effects, ...this.#scheduleNextOperation(now)];
  }

  #performDueOperations(now: Millis): Effect<Envelope>[] {
    const effects: Effect<Envelope>[] = [];
    for (let next; (next = this.#operations.at(-1)) !== undefined && next.atMs <= now;) {
      this.#operations.pop();
      effects.push(...this.#perform(next, now));
    }
    return [...effects, ...this.#scheduleNextOperation(now)];
  }

  #perform({ value }: ClientOperation, now: Millis): Effect<Envelope>[] {
    const f = value === null ? 'read' : 'broadcast';
    const body: Body = value === null ? { type: f } : { type: f, message: value };
    const { reply, effects } = this.#request(body, now);
    if (reply?.type !== `${f}_ok`) return effects;
    const outcome = value === null ? this.#noteRead(reply['messages']) : { value };
    const fact = { kind: 'operation', f, ...outcome } satisfies FactOf<typeof CLIENT_FACTS>;
    return [...effects, { kind: 'emit', fact }];
  }

  /** Listing every value of every read would make the trace quadratic. */
  #noteRead(values: unknown): { readonly value: Json; readonly isAddition?: true } {
    const list: readonly unknown[] = Array.isArray(values) ? values : [];
    const added = this.#lastRead && valuesAfter(this.#lastRead, list);
    const value = added ?? list;
    this.#lastRead = list;
    return { value: isPayload(value) ? value : null, ...(added && { isAddition: true }) };
  }

  /** Sends a client request to the node and separates the response from the node's other effects. */
  #request(body: Body, now: Millis): { reply: Body | undefined; effects: Effect<Envelope>[] } {
    const request = envelope({ ...body, msg_id: 1 });
    const all = this.#node?.step({ kind: 'message', from: CLIENT, body: request }, now) ?? [];
    let reply: Body | undefined;
    const effects: Effect<Envelope>[] = [];
    for (const effect of all) {
      if (effect.kind === 'send' && effect.to === CLIENT) reply = effect.body.body;
      else effects.push(effect);
    }
    return { reply, effects };
  }

  #scheduleNextOperation(now: Millis): Effect<Envelope>[] {
    const next = this.#operations.at(-1);
    if (next === undefined) return [];
    const afterMs = millis(Math.max(0, next.atMs - now));
    return [{ kind: 'setTimer', timer: OPERATION_TIMER, afterMs }];
  }
}
