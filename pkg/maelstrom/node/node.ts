/**
 * The library for nodes of a challenge: handlers by message type, replies, calls with a deadline, and timers. A program
 * is a function that gets a `Node` and defines its behaviour:
 *
 *     (node) => node.on('echo', ({ echo }) => ({ type: 'echo_ok', echo }))
 *
 * A node is a pure process: effects happen only after a handler or callback has returned, and the host performs them.
 * So the same program runs on stdin and stdout, over TCP and in the simulator.
 */
import { millis, nodeId, type Millis, type NodeId } from '../../core/ids.ts';
import type { JsonObject } from '../../core/json.ts';
import type { Effect, Event, Process } from '../../core/process.ts';
import type { Random } from '../../core/random.ts';
import { ERROR_KINDS } from '../errors.ts';
import type { Body } from '../message.ts';
import { PendingRequests, type Answer, type CallLimits } from './pending-requests.ts';
import { envelope, type Envelope } from './envelope.ts';
import { RpcError, toRpcError } from './rpc-error.ts';

/** An incoming request with its sender. */
export interface Request {
  readonly from: NodeId;
  readonly body: Body;
}

/** @returns the body of the reply, or undefined to reply later (`Node.reply`) or not at all. */
export type Handler = (body: Body, request: Request) => Body | undefined;

/** Defines the behaviour of a node. */
export type Program = (node: Node) => void;

interface NodeOptions {
  readonly self: NodeId;
  /** All nodes, including this one. */
  readonly ids: readonly NodeId[];
  /** Differs after each restart of the node, so that values can stay unique although a crash loses all memory. */
  readonly incarnation: number;
  /** The random stream of this node. */
  readonly random: Random;
}

const NO_TIME = millis(0);

export class Node implements Process<Envelope> {
  readonly id: NodeId;
  readonly ids: readonly NodeId[];
  /** All other nodes. */
  readonly others: readonly NodeId[];
  readonly incarnation: number;
  readonly random: Random;
  readonly #handlers = new Map<string, Handler>();
  readonly #calls = new PendingRequests();
  readonly #timers = new Map<string, () => void>();
  #view: () => JsonObject = () => ({});
  #timerCount = 0;
  #effects: Effect<Envelope>[] = [];
  #now = NO_TIME;

  constructor({ self, ids, incarnation, random }: NodeOptions, program: Program) {
    this.id = self;
    this.ids = ids;
    this.others = ids.filter((id) => id !== self);
    this.incarnation = incarnation;
    this.random = random;
    program(this);
  }

  /** Milliseconds since the start of the process. */
  get now(): Millis {
    return this.#now;
  }

  /** The number of calls that wait for a reply. */
  get openCalls(): number {
    return this.#calls.size;
  }

  /** Sets the handler for a message type. Errors that a handler throws are sent as replies. */
  on(type: string, handler: Handler): this {
    this.#handlers.set(type, handler);
    return this;
  }

  send(to: string, body: Body): void {
    this.#effects.push({ kind: 'send', to: nodeId(to), body: envelope(body) });
  }

  /** Replies to a request, unless it has no `msg_id`. */
  reply({ from, body: { msg_id: id } }: Request, body: Body): void {
    if (id !== undefined) this.send(from, { ...body, in_reply_to: id });
  }

  /** Replies to a request with an error. */
  refuse(request: Request, error: RpcError): void {
    this.reply(request, error.body);
  }

  /** Sends a request to another node or a service. `done` is called once, with the reply or at the deadline. */
  call(to: string, body: Body, done: (answer: Answer) => void, limits: CallLimits = {}): void {
    const call = this.#calls.begin(nodeId(to), body, done, { ...limits, now: this.#now });
    this.send(to, call.request);
    this.#awaitReply(call.id);
  }

  /**
   * Calls `callback` once, after a delay.
   * @returns a function that cancels the timer.
   */
  after(ms: number, callback: () => void): () => void {
    const timer = `after:${++this.#timerCount}`;
    this.#setTimer(timer, ms, callback);
    return () => this.#clearTimer(timer);
  }

  /** Writes an entry to the node's log, which goes to stderr under a runner. */
  log(text: string, fields: JsonObject = {}): void {
    this.#effects.push({ kind: 'emit', fact: { kind: 'log', text, ...fields } });
  }

  /** Sets the function that summarizes the node's state for display. */
  show(view: () => JsonObject): void {
    this.#view = view;
  }

  step(event: Event<Envelope>, now: Millis): readonly Effect<Envelope>[] {
    this.#now = now;
    switch (event.kind) {
      case 'start':
      case 'command':
        break;
      case 'message':
        this.#receive(event.from, event.body.body);
        break;
      case 'timer':
        this.#fire(event.timer);
        break;
    }
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  view(): JsonObject {
    return this.#view();
  }

  #receive(from: NodeId, body: Body): void {
    if (body.in_reply_to !== undefined) this.#handleReply(body.in_reply_to, body);
    else this.#handleRequest({ from, body });
  }

  #handleRequest(request: Request): void {
    const { type } = request.body;
    const handler = this.#handlers.get(type);
    if (handler === undefined) {
      this.refuse(request, new RpcError('not-supported', `${this.id} knows no "${type}"`));
      return;
    }
    try {
      const answer = handler(request.body, request);
      if (answer !== undefined) this.reply(request, answer);
    } catch (error) {
      const answer = toRpcError(error);
      this.refuse(request, answer);
      if (answer.number === ERROR_KINDS.crash.code)
        this.#logError(`the handler of "${type}" has thrown`, error);
    }
  }

  /** Completes the call. Late and repeated replies find no call, and are ignored. */
  #handleReply(id: number, body: Body): void {
    const call = this.#calls.take(id);
    if (call === undefined) return;
    this.#clearTimer(`call:${id}`);
    if (body.type === 'error') {
      const { code, text } = body;
      call.done({
        ok: false,
        code: typeof code === 'number' ? code : ERROR_KINDS.crash.code,
        text: typeof text === 'string' ? text : '',
      });
    } else {
      call.done({ ok: true, body });
    }
  }

  /** Fails the call if its deadline has passed; otherwise sets a timer for the next retry or the deadline. */
  #awaitReply(id: number): void {
    const call = this.#calls.get(id);
    if (call === undefined) return;
    const { to, request, retryMs, endsAt } = call;
    const leftMs = endsAt - this.#now;
    if (leftMs <= 0) {
      this.#calls.take(id);
      call.done({ ok: false, code: 0, text: `${to} has not answered "${request.type}" in time` });
      return;
    }
    // A timer may fire slightly early: just before the deadline there is no reason to repeat the request.
    const repeats = retryMs < leftMs;
    this.#setTimer(`call:${id}`, Math.min(retryMs, leftMs), () => {
      if (repeats && this.#now < endsAt) this.send(to, request);
      this.#awaitReply(id);
    });
  }

  #setTimer(timer: string, ms: number, callback: () => void): void {
    this.#timers.set(timer, callback);
    this.#effects.push({ kind: 'setTimer', timer, afterMs: millis(ms) });
  }

  #clearTimer(timer: string): void {
    if (this.#timers.delete(timer)) this.#effects.push({ kind: 'clearTimer', timer });
  }

  #fire(timer: string): void {
    const callback = this.#timers.get(timer);
    this.#timers.delete(timer);
    callback?.();
  }

  #logError(what: string, error: unknown): void {
    this.log(what, {
      error: error instanceof Error ? (error.stack ?? error.message) : String(error),
    });
  }
}
