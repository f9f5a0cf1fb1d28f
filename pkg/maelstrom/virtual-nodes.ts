/**
 * Runs the project's own nodes under the runner in virtual time. Each node is an object in this process instead of a
 * child process. A run of 30 s takes a second, and the same seed gives the same run.
 */
import { jsonText } from './json.ts';
import { millis, nodeId } from '../core/ids.ts';
import { Random } from '../core/random.ts';
import { Host } from '../host/host.ts';
import type { Clock, Transport, TransportHandlers } from '../host/transport.ts';
import { isBody, type Message } from './message.ts';
import { envelope, type Envelope } from './node/envelope.ts';
import { Node, type Program } from './node/node.ts';
import { parseInit } from './node/parse-message.ts';
import type { RoutedMessage } from './workbench/network/routed-message.ts';
import type { TaskScheduler } from './workbench/scheduler.ts';
import { Session } from './workbench/session.ts';
import type { NodePort } from './workbench/session-events.ts';
import type { TestSettings } from './workbench/settings.ts';
import type { Workload } from './workbench/workloads/workload.ts';

const NO_DELAY = millis(0);

const ignore = (): void => {};

/** Runs a whole session of one of the project's nodes, as fast as possible. */
export function runVirtual(
  program: Program,
  settings: TestSettings,
  workload: Workload,
): { readonly session: Session; readonly nodes: VirtualNodes } {
  const nodes = new VirtualNodes(program, settings.seed);
  const session = new Session({
    settings,
    workload,
    port: nodes,
    observer: { phase: ignore, fault: ignore, oddity: ignore, message: ignore },
  });
  nodes.attach(session);
  session.start();
  while (session.outcome === undefined && session.scheduler.nextAt < Infinity) {
    session.scheduler.advance(session.scheduler.nextAt);
  }
  return { session, nodes };
}

class VirtualNodes implements NodePort {
  readonly #program: Program;
  readonly #seed: number;
  readonly #nodes = new Map<string, VirtualNode>();
  #session: Pick<Session, 'scheduler' | 'fromNode'> | undefined;
  #incarnations = 0;
  /** The log entries of the nodes, in order. */
  readonly logged: { readonly node: string; readonly fact: unknown }[] = [];

  constructor(program: Program, seed: number) {
    this.#program = program;
    this.#seed = seed;
  }

  attach(session: Pick<Session, 'scheduler' | 'fromNode'>): void {
    this.#session = session;
  }

  start(node: string): void {
    const session = this.#session;
    if (session === undefined) return;
    this.#incarnations += 1;
    const instance = new VirtualNode({
      scheduler: session.scheduler,
      incarnation: this.#incarnations,
      seed: this.#seed,
      program: this.#program,
      send: (message) => session.fromNode(node, jsonText(message)),
      log: (fact) => this.logged.push({ node, fact }),
    });
    this.#nodes.set(node, instance);
  }

  deliver(node: string, { message }: RoutedMessage): void {
    const { src, dest, body } = message;
    // All senders are programs of this project, or clients.
    if (isBody(body)) this.#nodes.get(node)?.receive({ src, dest, body });
  }

  kill(node: string): void {
    this.#nodes.get(node)?.kill();
    this.#nodes.delete(node);
  }

  pause(node: string): void {
    this.#nodes.get(node)?.pause();
  }

  resume(node: string): void {
    this.#nodes.get(node)?.resume();
  }
}

interface VirtualNodeOptions {
  readonly scheduler: TaskScheduler;
  readonly incarnation: number;
  readonly seed: number;
  readonly program: Program;
  readonly send: (message: Message) => void;
  readonly log: (fact: unknown) => void;
}

/** Stands in for the process of one node, and is the transport and the clock of its host. */
class VirtualNode implements Transport<Envelope>, Clock {
  readonly #options: VirtualNodeOptions;
  #self = '';
  #handlers: TransportHandlers<Envelope> | undefined;
  #state: 'running' | 'paused' | 'dead' = 'running';
  /** Messages and timers that became due while the node was paused. */
  #deferred: (() => void)[] = [];

  constructor(options: VirtualNodeOptions) {
    this.#options = options;
  }

  receive(message: Message): void {
    this.#run(() => {
      const { src, body } = message;
      if (body.type === 'init') this.#init(message);
      else this.#handlers?.message(nodeId(src), envelope(body), NO_DELAY);
    });
  }

  now() {
    return millis(this.#options.scheduler.now);
  }

  after(delay: number, callback: () => void): () => void {
    return this.#options.scheduler.after(delay, () => this.#run(callback));
  }

  send(to: string, { body }: Envelope): number {
    this.#options.send({ src: this.#self, dest: to, body });
    return 0;
  }

  congested(): boolean {
    return false;
  }

  bind(handlers: TransportHandlers<Envelope>): void {
    this.#handlers = handlers;
  }

  pause(): void {
    if (this.#state === 'running') this.#state = 'paused';
  }

  resume(): void {
    if (this.#state !== 'paused') return;
    this.#state = 'running';
    const waiting = this.#deferred;
    this.#deferred = [];
    for (const task of waiting) this.#run(task);
  }

  kill(): void {
    this.#state = 'dead';
    this.#deferred = [];
  }

  #run(task: () => void): void {
    if (this.#state === 'running') task();
    else if (this.#state === 'paused') this.#deferred.push(task);
  }

  #init({ src, dest, body }: Message): void {
    const { self, ids } = parseInit(body);
    this.#self = dest;
    const { incarnation, seed, program, log } = this.#options;
    const random = Random.fromSeed(seed).fork(`node:${self}`);
    const host = new Host<Envelope>({
      process: new Node({ self, ids, incarnation, random }, program),
      peers: [],
      transport: this,
      clock: this,
      record: log,
      recordMessages: false,
    });
    host.start();
    this.send(src, envelope({ type: 'init_ok', in_reply_to: body.msg_id ?? 0 }));
  }
}
