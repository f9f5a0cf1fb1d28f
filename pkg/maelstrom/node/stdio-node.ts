/**
 * A node that communicates with its runner over stdin and stdout. It replies to `init` itself, creates the `Node`, and
 * passes all other messages to it. Messages that arrive before `init` are buffered, as other nodes may be initialized
 * earlier. Invalid lines are reported on stderr and skipped.
 */
import type { Readable, Writable } from 'node:stream';
import type { Clock, Transport, TransportHandlers } from '../../host/transport.ts';
import { errorText } from '../../core/errors.ts';
import { millis, type Millis, type NodeId } from '../../core/ids.ts';
import { LineSplitter } from '../../core/line-splitter.ts';
import { Random } from '../../core/random.ts';
import { Host } from '../../host/host.ts';
import { envelope, type Envelope } from './envelope.ts';
import { Node, type Program } from './node.ts';
import { parseInit, parseMessage, type IncomingLine } from './parse-message.ts';
import { jsonText } from '../json.ts';

/** Longer lines of stdin are skipped and reported. */
const LINE_CHARACTERS_MAX = 16_777_216;

interface StdioNodeOptions {
  readonly streams: Streams;
  readonly clock: Clock;
  /** See `NodeOptions.incarnation`. */
  readonly incarnation: number;
  readonly seed: number;
}

/** The most messages buffered before `init`. Beyond that, new ones are dropped. */
const BEFORE_INIT_MAX = 4096;
const NO_DELAY = millis(0);

interface RunningNode {
  readonly transport: StdioTransport;
  readonly host: Host<Envelope>;
}

export class StdioNode {
  readonly #options: StdioNodeOptions;
  readonly #program: Program;
  readonly #beforeInit: IncomingLine[] = [];
  #running: RunningNode | undefined;

  constructor(program: Program, options: StdioNodeOptions) {
    this.#program = program;
    this.#options = options;
  }

  /** Reads until the end of the input. After that nothing keeps the process alive. */
  read(): void {
    const { input, output } = this.#options.streams;
    const lines = new LineSplitter((text, number) => this.#handleLine(text, number), {
      charactersMax: LINE_CHARACTERS_MAX,
      onTooLong: (_, number) => this.#report(`line ${number} of stdin is too long; it was skipped`),
    });
    input.setEncoding('utf8');
    input.on('data', (piece: string) => lines.push(piece));
    input.on('end', () => this.#running?.host.stop());
    // The runner no longer reads the output, so there is nothing left to do.
    output.on('error', () => {
      this.#running?.host.stop();
      input.destroy();
    });
  }

  #handleLine(text: string, number: number): void {
    if (text.trim() === '') return;
    const message = this.#parse(text, number);
    if (message !== undefined) this.#receive(message);
  }

  #parse(text: string, number: number): IncomingLine | undefined {
    try {
      return parseMessage(text);
    } catch (error) {
      this.#report(`line ${number} of stdin is not a message: ${errorText(error)}`);
      return undefined;
    }
  }

  #receive(message: IncomingLine): void {
    if (message.body.type === 'init') this.#init(message);
    else if (this.#running !== undefined) this.#running.transport.deliver(message);
    else if (this.#beforeInit.length < BEFORE_INIT_MAX) this.#beforeInit.push(message);
  }

  /** A second `init` is answered, but has no effect. */
  #init({ src, body }: IncomingLine): void {
    const { self, ids } = parseInit(body);
    const running = (this.#running ??= this.#start(self, ids));
    const answer = envelope({ type: 'init_ok', in_reply_to: body.msg_id ?? 0 });
    running.transport.send(src, answer, NO_DELAY);
    for (const early of this.#beforeInit.splice(0)) running.transport.deliver(early);
  }

  #start(self: NodeId, ids: readonly NodeId[]): RunningNode {
    const { streams, clock, incarnation, seed } = this.#options;
    const random = Random.fromSeed(seed).fork(`node:${self}`);
    const transport = new StdioTransport(self, streams);
    const host = new Host<Envelope>({
      process: new Node({ self, ids, incarnation, random }, this.#program),
      peers: [],
      transport,
      clock,
      record: (fact) => this.#report(JSON.stringify(fact)),
      recordMessages: false,
    });
    host.start();
    return { transport, host };
  }

  #report(text: string): void {
    this.#options.streams.errors.write(`${text}\n`);
  }
}

/** The standard streams: stdin, stdout and stderr. */
interface Streams {
  readonly input: Readable;
  readonly output: Writable;
  readonly errors: Writable;
}

/** When more bytes than this wait to be written, the node only sends replies. */
const CONGESTED_BYTES = 1_048_576;

/**
 * The transport of a node whose network is a runner: one JSON object per line, on stdin and stdout. Clients
 * and services are peers like other nodes.
 */
class StdioTransport implements Transport<Envelope> {
  readonly #self: NodeId;
  readonly #streams: Streams;
  /** The lines of this turn of the event loop, which are written together. */
  #lines = '';
  #handlers: TransportHandlers<Envelope> | undefined;

  constructor(self: NodeId, streams: Streams) {
    this.#self = self;
    this.#streams = streams;
    streams.output.on('drain', () => this.#handlers?.drained());
  }

  /** A runner delivers at once, so messages are never held back. */
  send(to: NodeId, { body }: Envelope, _holdMs: Millis): number {
    const line = `${jsonText({ src: this.#self, dest: to, body })}\n`;
    if (this.#lines === '') queueMicrotask(() => this.#flush());
    this.#lines += line;
    return line.length;
  }

  congested(): boolean {
    return this.#streams.output.writableLength > CONGESTED_BYTES;
  }

  pause(paused: boolean): void {
    if (paused) this.#streams.input.pause();
    else this.#streams.input.resume();
  }

  bind(handlers: TransportHandlers<Envelope>): void {
    this.#handlers = handlers;
  }

  deliver({ src, body }: IncomingLine): void {
    this.#handlers?.message(src, envelope(body), NO_DELAY);
  }

  #flush(): void {
    const lines = this.#lines;
    this.#lines = '';
    this.#streams.output.write(lines);
  }
}
