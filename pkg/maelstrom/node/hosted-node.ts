/**
 * Combines a node with its host, for use in both real processes and virtual time. This class handles `init` by creating
 * the `Node`, then passes all other messages to that node. Messages that arrive before `init` are buffered, because
 * other nodes might be initialized first.
 */
import { inspect } from 'node:util';
import { millis, type NodeId } from '../../core/ids.ts';
import type { Fact } from '../../core/process.ts';
import { Random } from '../../core/random.ts';
import { Host } from '../../host/host.ts';
import type { Clock } from '../../host/transport.ts';
import { jsonText } from '../json.ts';
import type { Body } from '../message.ts';
import { envelope, type Envelope } from './envelope.ts';
import { Node, type Program } from './node.ts';
import { parseInit, type IncomingLine } from './parse-message.ts';

/** The process settings that don't depend on the transport. */
export interface NodeSetup {
  /** See `NodeOptions.incarnation`. */
  readonly incarnation: number;
  /** The seed for `node.random`. Each node derives its own stream from it. */
  readonly seed: number;
  /** The program's own `Promise` class, if the program runs in a separate realm with its own globals. */
  readonly Promise?: PromiseConstructor;
  /** Called when the program reads `node.now` between steps. */
  readonly onClockRead?: () => void;
}

interface HostedNodeOptions extends NodeSetup {
  readonly clock: Clock;
  /** Sends a message, given as one line of JSON. */
  readonly write: (line: string) => void;
  readonly log: (line: string) => void;
  /** Timers are deferred while this returns true. */
  readonly congested: () => boolean;
}

/** The maximum number of messages to buffer before `init`. Any further messages are dropped. */
const BEFORE_INIT_MAX = 4096;

export class HostedNode {
  readonly #program: Program;
  readonly #options: HostedNodeOptions;
  readonly #beforeInit: IncomingLine[] = [];
  #self = '';
  /** Undefined until `init` arrives. */
  host: Host<Envelope> | undefined;

  constructor(program: Program, options: HostedNodeOptions) {
    this.#program = program;
    this.#options = options;
  }

  receive(message: IncomingLine): void {
    const { src, body } = message;
    if (body.type === 'init') {
      // A duplicate `init` is acknowledged, but has no effect.
      if (this.host === undefined) this.#start(body);
      this.#send(src, { type: 'init_ok', in_reply_to: body.msg_id ?? 0 });
      for (const early of this.#beforeInit.splice(0)) this.receive(early);
    } else if (this.host !== undefined) this.host.message(src, envelope(body), millis(0));
    else if (this.#beforeInit.length < BEFORE_INIT_MAX) this.#beforeInit.push(message);
  }

  #start(init: Body): void {
    const { self, ids } = parseInit(init);
    const { clock, incarnation, seed, log, congested } = this.#options;
    const random = Random.fromSeed(seed).fork(`node:${self}`);
    const driver = {
      now: () => {
        this.#options.onClockRead?.();
        return clock.now();
      },
      flush: () => this.host?.command('flush', null),
      Promise: this.#options.Promise ?? Promise,
    };
    const send = (to: NodeId, { body }: Envelope): number => this.#send(to, body);
    this.#self = self;
    this.host = new Host<Envelope>({
      process: new Node({ self, ids, incarnation, random, driver }, this.#program),
      peers: [],
      transport: { send, congested, pause: () => {}, bind: () => {} },
      clock,
      record: (fact) => log(logLine(fact)),
      recordMessages: false,
    });
    this.host.start();
  }

  #send(dest: NodeId, body: Body): number {
    const line = jsonText({ src: this.#self, dest, body });
    this.#options.write(line);
    return line.length;
  }
}

/** Programs can log anything, including values that JSON can't represent, such as errors, maps, and cycles. */
function logLine(fact: Fact): string {
  try {
    return jsonText({ ...fact, text: printable(fact['text']) });
  } catch {
    return printable(fact);
  }
}

function printable(value: unknown): string {
  return typeof value === 'string' ? value : inspect(value, { breakLength: Infinity });
}
