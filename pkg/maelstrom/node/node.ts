/**
 * The node library for the challenges. It provides message handlers, responses, RPCs with deadlines, and timers. A
 * program is a function that takes a `Node` and defines its behavior:
 *
 *     (node) => node.on('echo', ({ echo }) => ({ type: 'echo_ok', echo }))
 *
 * A node is a `Process`: it collects each step's effects for the host to perform. This lets the same program run over
 * stdio, over TCP, and in the simulator. Code after an `await` runs between steps, which requires a `NodeDriver`.
 */
import { millis, nodeId, type Millis, type NodeId } from '../../core/ids.ts';
import { type JsonObject, propertiesOf } from '../../core/json.ts';
import type { Effect, Event, Process } from '../../core/process.ts';
import type { Random } from '../../core/random.ts';
import { RequestTable } from '../../core/request-table.ts';
import { ERROR_KINDS } from '../errors.ts';
import type { Body } from '../message.ts';
import { envelope, type Envelope } from './envelope.ts';
import { RpcError, toRpcError } from './rpc-error.ts';

/** An incoming request and its sender. */
export interface Request {
  readonly from: NodeId;
  readonly body: Body;
}

/**
 * Returns the response body or a promise for it. Return nothing to respond later (`Node.reply`) or not at all. In
 * `body`, integers above 2^53 - 1 are `bigint` values.
 */
export type Handler = (body: Body, request: Request) => Body | void | PromiseLike<Body | void>;

/** The result of a call: either the response body or an error code and message. A timeout has code 0. */
export type Answer =
  | { readonly ok: true; readonly body: Body }
  | { readonly ok: false; readonly code: number; readonly text: string };

export interface CallLimits {
  /** How long to wait for a response before failing, in ms. Defaults to 5,000, and can be `Infinity`. */
  readonly deadlineMs?: number;
  /**
   * How often to resend the request, in ms. By default, it's sent only once. Retries have the same `msg_id`, so the
   * request must be idempotent.
   */
  readonly retryMs?: number;
}

/** What a node needs from its host to act between steps, such as after an `await`. */
interface NodeDriver {
  readonly now: () => Millis;
  /** Requests a step so that the host performs any pending effects. */
  readonly flush: () => void;
  /** The `Promise` class to use. In virtual time, each program has its own class and microtask queue. */
  readonly Promise: PromiseConstructor;
}

/** Defines a node's behavior. */
export type Program = (node: Node) => void;

interface NodeOptions {
  readonly self: NodeId;
  /** All nodes, including this one. */
  readonly ids: readonly NodeId[];
  /** A number that changes on every restart. It lets a node generate unique values after a crash erases its memory. */
  readonly incarnation: number;
  /** This node's random stream. */
  readonly random: Random;
  readonly driver?: NodeDriver;
}

export class Node implements Process<Envelope> {
  readonly id: NodeId;
  /** All nodes, including this one. */
  readonly ids: readonly NodeId[];
  /** All other nodes. */
  readonly others: readonly NodeId[];
  /** A number that changes on every restart. */
  readonly incarnation: number;
  /**
   * Provides `float()`, `integer(below)`, `chance(probability)`, and `shuffle(items)`. A restarted node gets different
   * numbers unless you pass a seed to `runNode`.
   */
  readonly random: Random;
  readonly #handlers = new Map<string, Handler>();
  readonly #calls = new RequestTable<(answer: Answer) => void>();
  readonly #driver: NodeDriver | undefined;
  readonly #timers = new Map<string, () => void>();
  #view: () => JsonObject = () => ({});
  #timerCount = 0;
  #effects: Effect<Envelope>[] = [];
  #now = millis(0);
  /** Whether a step is running. It starts as true, because the program's setup counts as part of the first step. */
  #isInStep = true;

  constructor({ self, ids, incarnation, random, driver }: NodeOptions, program: Program) {
    this.id = self;
    this.ids = ids;
    this.others = ids.filter((id) => id !== self);
    this.incarnation = incarnation;
    this.random = random;
    this.#driver = driver;
    program(this);
  }

  /** Milliseconds since the process started. */
  get now(): Millis {
    return this.#isInStep ? this.#now : (this.#driver?.now() ?? this.#now);
  }

  /** The number of calls that are waiting for a response. */
  get openCalls(): number {
    return this.#calls.size;
  }

  /**
   * Sets the handler for a message type. To respond with a specific error, throw an `RpcError`, such as
   * `new RpcError('abort', 'The reason')`. Any other exception becomes error 13 (`crash`), and a request with no
   * handler gets error 10 (`not-supported`).
   */
  on(type: string, handler: Handler): this {
    this.#handlers.set(type, handler);
    return this;
  }

  /** Sends a message without expecting a response. */
  send(to: string, body: Body): void {
    this.#perform({ kind: 'send', to: nodeId(to), body: envelope(body) });
  }

  /** Responds to a request. Does nothing if the request has no `msg_id`. */
  reply({ from, body: { msg_id: id } }: Request, body: Body): void {
    if (id !== undefined) this.send(from, { ...body, in_reply_to: id });
  }

  /** Responds to a request with an error. */
  refuse(request: Request, error: RpcError): void {
    this.reply(request, error.body);
  }

  /** Sends a request to another node or a service. `done` is called once, with the response or a timeout error. */
  call(to: string, body: Body, done: (answer: Answer) => void, limits: CallLimits = {}): void {
    const { deadlineMs = 5000, retryMs = Infinity } = limits;
    const id = this.#calls.nextId();
    const request = { ...body, msg_id: id };
    const endsAt = this.now + deadlineMs;
    const wait = (): void => {
      const leftMs = endsAt - this.now;
      if (leftMs <= 0) {
        this.#calls.take(id);
        return done({ ok: false, code: 0, text: `The "${body.type}" request to ${to} timed out` });
      }
      this.#setTimer(`call:${id}`, Math.min(retryMs, leftMs), () => {
        // Resend only on a retry timer. Checking the time isn't enough, because the deadline timer can fire early.
        if (retryMs < leftMs && this.now < endsAt) this.send(to, request);
        wait();
      });
    };
    this.#calls.open(id, done);
    this.send(to, request);
    wait();
  }

  /** Like `call`, but resolves with the response body. Rejects with an `RpcError` on an error response or timeout. */
  rpc(to: string, body: Body, limits?: CallLimits): Promise<Body> {
    return new (this.#driver?.Promise ?? Promise)((resolve, reject) => {
      const done = (answer: Answer): void =>
        answer.ok ? resolve(answer.body) : reject(new RpcError(answer.code, answer.text));
      this.call(to, body, done, limits);
    });
  }

  /** Resolves after a delay. */
  sleep(ms: number): Promise<void> {
    return new (this.#driver?.Promise ?? Promise)((resolve) => void this.after(ms, resolve));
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

  /** Writes an entry to the node's log, which goes to stderr when the node runs under Maelstrom. */
  log(text: string, fields: JsonObject = {}): void {
    this.#perform({ kind: 'emit', fact: { kind: 'log', text, ...fields } });
  }

  /** Sets the function that summarizes the node's state for display. */
  show(view: () => JsonObject): void {
    this.#view = view;
  }

  step(event: Event<Envelope>, now: Millis): readonly Effect<Envelope>[] {
    this.#now = now;
    this.#isInStep = true;
    if (event.kind === 'message') this.#receive(event.from, event.body.body);
    if (event.kind === 'timer') this.#fire(event.timer);
    this.#isInStep = false;
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  view(): JsonObject {
    return this.#view();
  }

  #perform(effect: Effect<Envelope>): void {
    this.#effects.push(effect);
    // Request a step only for the first pending effect, because that step performs all of them.
    if (!this.#isInStep && this.#effects.length === 1) this.#driver?.flush();
  }

  #receive(from: NodeId, body: Body): void {
    if (body.in_reply_to !== undefined) this.#handleReply(body.in_reply_to, body);
    else this.#handleRequest({ from, body });
  }

  #handleRequest(request: Request): void {
    const { type } = request.body;
    const handler = this.#handlers.get(type);
    if (handler === undefined) {
      this.refuse(
        request,
        new RpcError('not-supported', `${this.id} has no handler for "${type}"`),
      );
      return;
    }
    const succeed = (body: Body | void): void => {
      if (body !== undefined) this.reply(request, body);
    };
    const fail = (error: unknown): void => {
      const refusal = toRpcError(error);
      this.refuse(request, refusal);
      if (refusal.number === ERROR_KINDS.crash.code)
        this.log(`The "${type}" handler threw an error`, {
          error: stackOf(error) ?? refusal.message,
        });
    };
    try {
      const result = handler(request.body, request);
      if (isPromise(result)) result.then(succeed, fail);
      else succeed(result);
    } catch (error) {
      fail(error);
    }
  }

  /** Completes a call. Late and duplicate responses don't match an open call, so they're ignored. */
  #handleReply(id: number, body: Body): void {
    const done = this.#calls.take(id);
    this.#clearTimer(`call:${id}`);
    if (body.type !== 'error') return done?.({ ok: true, body });
    const { code, text } = body;
    done?.({
      ok: false,
      code: typeof code === 'number' ? code : ERROR_KINDS.crash.code,
      text: typeof text === 'string' ? text : '',
    });
  }

  #setTimer(timer: string, ms: number, callback: () => void): void {
    this.#timers.set(timer, callback);
    this.#perform({ kind: 'setTimer', timer, afterMs: millis(ms > 0 ? ms : 0) });
  }

  #clearTimer(timer: string): void {
    if (this.#timers.delete(timer)) this.#perform({ kind: 'clearTimer', timer });
  }

  #fire(timer: string): void {
    const callback = this.#timers.get(timer);
    this.#timers.delete(timer);
    callback?.();
  }
}

function isPromise(result: ReturnType<Handler>): result is PromiseLike<Body | void> {
  return typeof propertiesOf(result)['then'] === 'function';
}

function stackOf(error: unknown): string | undefined {
  const { stack } = propertiesOf(error);
  return typeof stack === 'string' ? stack : undefined;
}
