/**
 * A node with its host, as real processes and virtual time both run it. It replies to `init` itself, creates the `Node`,
 * and passes all other messages to it. Messages that arrive before `init` are buffered, because other nodes may be
 * initialized earlier.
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

/** The parts of a process that don't depend on how its messages travel. */
export interface NodeSetup {
  /** See `NodeOptions.incarnation`. */
  readonly incarnation: number;
  /** The seed of `node.random`. Each node derives its own stream from it. */
  readonly seed: number;
  /** The program's `Promise` class, if it runs in its own realm. */
  readonly Promise?: PromiseConstructor;
  /** Called when the program reads `node.now` between steps. */
  readonly onClockRead?: () => void;
}

interface HostedNodeOptions extends NodeSetup {
  readonly clock: Clock;
  /** Sends a message, given as one line of JSON. */
  readonly write: (line: string) => void;
  readonly log: (line: string) => void;
  /** While this is true, timers wait. */
  readonly congested: () => boolean;
}

/** The most messages buffered before `init`. Beyond that, new ones are dropped. */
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
      // A second `init` gets a reply, but has no effect.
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

/** Programs log anything, including errors, maps, and circular objects, which JSON can't show. */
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
