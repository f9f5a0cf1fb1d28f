/**
 * Connects a node to its runner over stdin and stdout, with one JSON object per line. Invalid lines are reported on
 * stderr and skipped.
 */
import type { Readable, Writable } from 'node:stream';
import { errorText } from '../../core/errors.ts';
import { LineSplitter } from '../../core/line-splitter.ts';
import type { Clock } from '../../host/transport.ts';
import { HostedNode, type NodeSetup } from './hosted-node.ts';
import type { Program } from './node.ts';
import { parseMessage } from './parse-message.ts';

/** The maximum length of an input line. Longer lines are reported and skipped. */
const LINE_CHARACTERS_MAX = 16_777_216;

/** When the output buffer exceeds this size, the node stops reading input and defers its timers. */
const CONGESTED_BYTES = 1_048_576;

interface StdioOptions extends NodeSetup {
  readonly streams: Readonly<{ input: Readable; output: Writable; errors: Writable }>;
  readonly clock: Clock;
}

/** Serves requests until the input ends. After that, nothing keeps the process alive. */
export function serveOnStdio(program: Program, options: StdioOptions): void {
  const { input, output, errors } = options.streams;
  const log = (line: string): void => void errors.write(`${line}\n`);
  const congested = (): boolean => output.writableLength > CONGESTED_BYTES;
  /** Buffers the output from one turn of the event loop so that it's written all at once. */
  let unwritten = '';
  const flush = (): void => {
    output.write(unwritten);
    unwritten = '';
    if (congested()) input.pause();
  };
  const write = (line: string): void => {
    if (unwritten === '') setImmediate(flush);
    unwritten += `${line}\n`;
  };
  const node = new HostedNode(program, { ...options, write, log, congested });
  const handleLine = (text: string, number: number): void => {
    if (text.trim() === '') return;
    try {
      const message = parseMessage(text);
      // Give each message its own task, so that promise callbacks run between messages, as they do in virtual time.
      setImmediate(() => node.receive(message));
    } catch (error) {
      log(`Line ${number} of stdin isn't a valid message: ${errorText(error)}`);
    }
  };
  const lines = new LineSplitter(handleLine, {
    charactersMax: LINE_CHARACTERS_MAX,
    onTooLong: (_, number) => log(`Skipped line ${number} of stdin because it's too long`),
  });
  input.setEncoding('utf8');
  input.on('data', (piece: string) => lines.push(piece));
  input.on('end', () => setImmediate(() => node.host?.stop()));
  output.on('drain', () => {
    input.resume();
    node.host?.drained();
  });
  // The runner has stopped reading our output, so there's nothing left to do.
  output.on('error', () => {
    node.host?.stop();
    input.destroy();
  });
}
